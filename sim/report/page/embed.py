#!/usr/bin/env python3
"""Joins the files of the page, and writes them as two arrays of C: before the data, and after it.

    embed.py OUTPUT.c PAGE.html STYLE.css... SCRIPT.js...

A page is one file, so the scripts become one module: their imports are dropped, and they must be given in the order
of their dependencies. The page's content security policy allows this module by its hash, and no other script."""
import base64
import hashlib
import pathlib
import re
import sys


def read(path: str) -> str:
    return pathlib.Path(path).read_text(encoding="utf-8")


def c_array(name: str, text: str) -> str:
    data = text.encode() + b"\0"
    rows = (",".join(map(str, data[at:at + 32])) for at in range(0, len(data), 32))
    return f"const unsigned char {name}[] = {{\n" + ",\n".join(rows) + "};\n"


def main(output: str, html: str, *parts: str) -> None:
    style = "".join(read(path) for path in parts if path.endswith(".css"))
    scripts = [path for path in parts if path.endswith(".js")]
    module = "".join(re.sub(r"^import [^;]*;\n", "", read(path), flags=re.MULTILINE) for path in scripts)
    digest = base64.b64encode(hashlib.sha256(module.encode()).digest()).decode()
    page = read(html).replace("@HASH@", digest).replace("/* STYLE */", style).replace("/* SCRIPT */", module)
    head, tail = page.split('"@DATA@"')
    pathlib.Path(output).write_text(c_array("sim_page_head", head) + c_array("sim_page_tail", tail), encoding="ascii")


if __name__ == "__main__":
    main(*sys.argv[1:])
