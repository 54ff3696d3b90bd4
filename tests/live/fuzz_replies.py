"""Answers of two servers: cut into parts, and compared by meaning where their bytes may differ."""


class Partial(Exception):
    """The bytes end within an answer."""


def parse(data, at=0):
    """(answer as a tree, where the next begins). A tree is (type byte, line or bytes or list)."""
    end = data.find(b"\r\n", at)
    if end < 0:
        raise Partial
    kind, line, at = data[at:at + 1], data[at + 1:end], end + 2
    if kind in b"$=!" and line != b"-1":
        size = int(line)
        if len(data) < at + size + 2:
            raise Partial
        return (kind, data[at:at + size]), at + size + 2
    if kind in b"*~>%|" and line != b"-1":
        parts = []
        for _ in range(int(line) * (2 if kind in b"%|" else 1)):
            part, at = parse(data, at)
            parts.append(part)
        return (kind, parts), at
    if kind not in b"+-:_,#($*":
        raise ValueError("no answer begins with %r" % kind)
    return (kind, line), at


def parse_all(data):
    result, at = [], 0
    while at < len(data):
        part, at = parse(data, at)
        result.append(part)
    return result


def as_number(tree):
    try:
        return float(tree[1])
    except (TypeError, ValueError):
        return None


def near(one, two):
    """Moments, or times left, that were read some milliseconds apart."""
    a, b = as_number(one), as_number(two)
    return a is not None and b is not None and (abs(a - b) <= 1 or (abs(a - b) < 3000 and min(a, b) > 9000))


def alike(one, two, how):
    """True if both mean the same. `how`: what may differ: "type" all but the type, "near" numbers
    a little, "order" that of a list, "shape" all but types and numbers of parts."""
    if one == two:
        return True
    if "exec" in how and one[0] == two[0] == b"*":
        how = how - {"exec"}  # what may differ is an answer within
        return alike((b"exec", one[1]), (b"exec", two[1]), how - {"any", "type", "shape"}) or (
            len(one[1]) == len(two[1]) and all(alike(a, b, how) for a, b in zip(one[1], two[1])))
    if "any" in how:
        return True
    if "type" in how and one[0] == two[0]:
        return True
    if "near" in how and near(one, two):
        return True
    if one[0] != two[0] or not isinstance(one[1], list) or not isinstance(two[1], list):
        return "shape" in how and one[0] == two[0]
    if len(one[1]) != len(two[1]):
        return False
    if "order" in how and sorted(map(repr, one[1])) == sorted(map(repr, two[1])):
        return True
    return all(alike(a, b, how) for a, b in zip(one[1], two[1]))


def is_told(tree):
    """Not an answer: a push, or in RESP2 a message by one of several patterns that fit."""
    return tree[0] == b">" or (tree[0] == b"*" and tree[1][:1] == [(b"$", b"pmessage")])


def same(one, two, how):
    if one == two:
        return True
    try:
        a, b = parse_all(one), parse_all(two)
    except (Partial, ValueError):
        return False
    if "exec" in how and b"subscribe\r\n" in one:
        return len(a) == len(b)  # which have an answer for each channel, so EXEC's ends early
    if len(a) == len(b) and any(map(is_told, a)) and sorted(map(repr, a)) == sorted(map(repr, b)):
        return True  # what a command changed is told in any order
    # EXEC is the last of its step
    return len(a) == len(b) and all(alike(x, y, how - {"exec"}) for x, y in zip(a[:-1], b[:-1])) and (
        not a or alike(a[-1], b[-1], how))
