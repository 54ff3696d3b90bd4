"""Values of every data type for the tests on real servers, and a way to read them that is the same on all servers."""
import functools

from rigs.resp import Refused

LATER_MS = 4102444800000  # the year 2100


@functools.lru_cache(maxsize=None)
def makers(kind, size):
    """Returns, for each sort of value that the server has, the commands that build one. K stands for its key."""
    numbers = range(1, size + 1)
    words = [b"w\0\xff%d" % number for number in numbers]
    pairs = [item for pair in zip(numbers, words) for item in pair]
    entries = [("XADD", "K", f"{number}-{number % 3 * 5}", "a", number) for number in numbers]
    sorts = {
        "string": [("SET", "K", b"".join(words))],
        "expiring": [("SET", "K", size, "PXAT", LATER_MS)],
        "bitmap": [("SETBIT", "K", 100 * size, 1)],
        "hyperloglog": [("PFADD", "K", *words)],
        "list": [("RPUSH", "K", *words)],
        "set": [("SADD", "K", *words), ("PEXPIREAT", "K", LATER_MS)],
        "integers": [("SADD", "K", *numbers)],
        "sorted": [("ZADD", "K", "-inf", "least", 0.1, "tenth", *pairs)],
        "places": [("GEOADD", "K", 13.4, 52.5, "Berlin")],
        "hash": [("HSET", "K", *pairs)],
        "stream": [*entries, ("XGROUP", "CREATE", "K", "g", 0), ("XGROUP", "CREATECONSUMER", "K", "g", "idle"),
                   ("XREADGROUP", "GROUP", "g", "c", "COUNT", 2, "STREAMS", "K", ">"), ("XDEL", "K", "2-10")],
        "empty-stream": [("XGROUP", "CREATE", "K", "g", "$", "MKSTREAM")],
    }
    if kind != "redis7":
        sorts["fields"] = [("HSET", "K", *pairs), ("HPEXPIREAT", "K", LATER_MS, "FIELDS", 1, size)]
    if kind == "redis8":
        sorts["vectors"] = [("VADD", "K", "VALUES", 2, number, number * number % 17, f"e{number}") for number in numbers]
    return sorts


def for_key(commands, key):
    return [[key if word == "K" else word for word in words] for words in commands]


def as_map(flat):
    return dict(zip(flat[::2], flat[1::2]))


def stream_of(flat):
    info = as_map(flat)
    groups = [(group[b"name"], group[b"last-delivered-id"], [(row[0], row[1], row[3]) for row in group[b"pending"]],
               [consumer[1] for consumer in group[b"consumers"]]) for group in map(as_map, info[b"groups"])]
    return info[b"entries"], info[b"last-generated-id"], info[b"entries-added"], groups


READERS = {
    b"none": (("GET", "K"), lambda _: None),
    b"string": (("GET", "K"), bytes),
    b"list": (("LRANGE", "K", 0, -1), list),
    b"set": (("SMEMBERS", "K"), set),
    b"zset": (("ZRANGE", "K", 0, -1, "WITHSCORES"), lambda flat: {name: float(score) for name, score in as_map(flat).items()}),
    b"hash": (("HGETALL", "K"), as_map),
    b"stream": (("XINFO", "STREAM", "K", "FULL", "COUNT", 0), stream_of),
    b"vectorset": (("VRANGE", "K", "-", "+"), list),
}


def hour_of(time_ms):
    """A copy carries the time that is left, so its expiry is late by the time that it travelled."""
    return round(time_ms / 3600000) if time_ms > 0 else None


def read_all(server, db=0):
    """Returns the type, the content, the expiry and the fields' expiries of each key of a server."""
    keys = server.must("KEYS", "*", db=db)
    heads = server.ask_all(((command, key) for key in keys for command in ("TYPE", "PEXPIRETIME")), db)
    rows = [row for row in zip(keys, heads[::2], heads[1::2]) if not isinstance(row[1], Refused)]
    contents = server.ask_all((for_key([READERS[sort][0]], key)[0] for key, sort, _ in rows), db)
    values = {key: (sort, READERS[sort][1](content), hour_of(time), {}) for (key, sort, time), content in zip(rows, contents)}
    hashes = [(key, value) for key, value in values.items() if value[0] == b"hash" and server.kind != "redis7"]
    times = server.ask_all((("HPEXPIRETIME", key, "FIELDS", len(value[1]), *value[1]) for key, value in hashes), db)
    for (_, value), row in zip(hashes, times):
        value[3].update((name, hour_of(time)) for name, time in zip(value[1], row) if time > 0)
    return {key.decode(): value for key, value in values.items()}
