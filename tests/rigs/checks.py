"""What a test of real nodes says as it goes, and what did not hold."""
import sys
import time

BEGUN = time.monotonic()
failures = []


def note(text):
    print(f"{time.monotonic() - BEGUN:5.1f}s {text}", flush=True)


def check(holds, text, *details):
    """Of the details the last 3000 characters are shown where it does not hold."""
    note(text if holds else f"FAIL {text}: {' '.join(map(str, details))[-3000:]}")
    if not holds:
        failures.append(text)
    return holds


def finish():
    """The last call of a test."""
    note(f"{len(failures)} failed" if failures else "all held")
    sys.exit(1 if failures else 0)
