"""What a test of real nodes says as it goes, and what did not hold."""
import sys
import time

BEGUN = time.monotonic()
failures = []


def note(text):
    print(f"{time.monotonic() - BEGUN:5.1f}s {text}", flush=True)


def check(holds, text, *details):
    """Of the details the last 3000 characters are shown where it does not hold."""
    if not holds:
        text = f"FAIL {text}: {' '.join(map(str, details))[-3000:]}"
        failures.append(text)
    note(text)
    return holds


def finish():
    """A test calls this last. It repeats the first failures, because CI shows only the end of the output."""
    for text in failures[:3]:
        print(text)
    note(f"{len(failures)} failed" if failures else "all held")
    sys.exit(1 if failures else 0)
