"""Random calls of commands, made from what a redis-server says of their arguments (COMMAND DOCS),
and then, every third time, made wrong: words left out, doubled, swapped, replaced.

The same seed makes the same calls."""

KEYS = [b"{t}a", b"{t}b", b"{t}c", b"{t}d", b"{t}e"]
FIELDS = [b"f", b"g", b"h", b"", b"1", b"long field" * 9]
TEXTS = [b"", b"x", b"abc", b"Hello, World", b"\x00\xff\r\n\"'", b"v" * 70, b"ohmytext", b"mynewtext", b"1", b"a b"]
NUMBERS = [b"0", b"1", b"-1", b"2", b"3", b"7", b"8", b"-2", b"10", b"100", b"-100"]
HUGE = [b"2147483647", b"4294967296", b"9223372036854775807", b"-9223372036854775808",
        b"9223372036854775808", b"18446744073709551615", b"-9223372036854775807", b"99999999999999999999999"]
ODD = [b"+1", b"01", b"-0", b"1.5", b" 1", b"1 ", b"0x10", b"1e3", b"nan", b"inf", b"-inf", b"", b"3.0e-5", b".5",
       b"one", b"1\x00", b"1.0", b"17179869184.0001"]
PATTERNS = [b"*", b"{t}*", b"?", b"[a-c]*", b"\\*", b"*a", b"f", b"[^f]", b"", b"{t}[a-b]"]
FAR = [b"100000", b"200000", b"3000000", b"100001"]  # seconds or milliseconds: no end within a session
PAST = [b"0", b"-1", b"1"]
FUTURE = {"unix-time-seconds": [b"4102444800"], "unix-time-milliseconds": [b"4102444800000"]}
BIT_TYPES = [b"u8", b"i8", b"u1", b"i64", b"u63", b"u64", b"i5", b"u0", b"i65", b"x8"]
DUMPS = []  # filled from a server


def full_names(docs):
    """{"client|list": its documentation}, without the commands that only have subcommands."""
    result = {}
    for name, doc in docs.items():
        if "subcommands" in doc:
            result.update(full_names(doc["subcommands"]))
        if "subcommands" not in doc or name == "command":
            result[name] = doc
    return result


class Words:
    def __init__(self, rng, docs):
        self.rng = rng
        self.docs = docs

    def integer(self, name):
        if self.rng.random() < 0.06:
            return self.rng.choice(HUGE)
        if self.rng.random() < 0.04:
            return self.rng.choice(ODD)
        if "seconds" in name:
            return self.rng.choice(FAR if self.rng.random() < 0.8 else PAST[:2])
        return self.rng.choice(NUMBERS)

    def text(self, name):
        if "field" in name:
            return self.rng.choice(FIELDS)
        if name == "encoding":
            return self.rng.choice(BIT_TYPES)
        if name == "serialized-value" and self.rng.random() < 0.9:
            return self.rng.choice(DUMPS)
        if name == "operation":
            return self.rng.choice([b"and", b"OR", b"Xor", b"not", b"nor"])
        kind = self.rng.random()
        return self.rng.choice(TEXTS if kind < 0.5 else NUMBERS if kind < 0.8 else ODD if kind < 0.9 else HUGE)

    def value(self, spec):
        kind, name = spec["type"], spec["name"]
        if kind == "key":
            return [self.rng.choice(KEYS) if self.rng.random() < 0.98 else b"elsewhere"]
        if kind == "integer":
            return [self.integer(name)]
        if kind == "double":
            return [self.rng.choice(NUMBERS + ODD)]
        if kind == "unix-time":
            return [self.rng.choice(FUTURE.get(name, FUTURE["unix-time-seconds"]) + PAST[:2])]
        if kind == "pattern":
            return [self.rng.choice(PATTERNS)]
        return [self.text(name)]

    def once(self, spec):
        token = [spec["token"].encode()] if "token" in spec else []
        if spec["type"] == "pure-token":
            return token
        if spec["type"] == "oneof":
            return token + self.argument(self.rng.choice(spec["arguments"]))
        if spec["type"] == "block":
            return token + [w for part in spec["arguments"] for w in self.argument(part)]
        return token + self.value(spec)

    def argument(self, spec):
        flags = spec.get("flags", [])
        if "optional" in flags and self.rng.random() < 0.6:
            return []
        words = self.once(spec)
        while "multiple" in flags and self.rng.random() < 0.5:
            more = self.once(spec)
            if "token" in spec and "multiple_token" not in flags:
                more = more[1:]
            words += more
        return words

    def spoil(self, words):
        """One thing wrong, or odd, after the command's name."""
        at = self.rng.randrange(len(words)) if self.rng.random() < 0.2 else self.rng.randrange(1, len(words) + 1)
        what = self.rng.randrange(6)
        if what == 0:
            return words[:at] + words[at + 1:] or words
        if what == 1:
            return words[:at] + words[at:at + 1] * 2 + words[at + 1:]
        if what == 2 and at < len(words):
            other = self.rng.randrange(1, len(words)) if len(words) > 1 else 0
            words[at], words[other] = words[other], words[at]
            return words
        if what == 3:
            return words[:at] + [self.rng.choice(TEXTS + NUMBERS + HUGE + ODD)] + words[at + 1:]
        if what == 4:
            return words[:at] + [self.rng.choice(TEXTS + NUMBERS + KEYS)] + words[at:]
        return words + words[1:]

    def call(self, name):
        doc = self.docs[name]
        words = [w.encode() for w in name.split("|")]
        for spec in doc.get("arguments", []):
            words += self.argument(spec)
        if self.rng.random() < 0.3:
            words = self.spoil(words)
        if self.rng.random() < 0.2:
            words[0] = words[0].upper()
        return words
