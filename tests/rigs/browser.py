"""Chromium without a window and without a network, for the tests of pages. It needs Debian's python3-selenium."""
import contextlib
import os
import pathlib
import shutil
import sys

from rigs.live_nodes import free_port

try:
    from selenium import webdriver
    from selenium.webdriver.chrome.service import Service
except ImportError:
    webdriver = None

QUIET = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--host-resolver-rules=MAP * ~NOTFOUND",
         "--remote-debugging-pipe", "--disable-dev-shm-usage", "--hide-scrollbars"]


@contextlib.contextmanager
def chromium():
    """Skips the test if a program is missing."""
    if not (webdriver and shutil.which("chromium") and shutil.which("chromedriver")):
        print("SKIP: chromium, chromium-driver or python3-selenium is missing")
        sys.exit(77)
    options = webdriver.ChromeOptions()
    options.binary_location = shutil.which("chromium")
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    options.ignore_local_proxy_environment_variables()
    for word in QUIET + (["--no-sandbox"] if os.geteuid() == 0 else []):
        options.add_argument(word)
    driver = webdriver.Chrome(service=Service(shutil.which("chromedriver"), port=free_port()), options=options)
    try:
        yield driver
    finally:
        driver.quit()


def show(driver, path, fragment="", size=(1280, 800), scheme="light", scale=1):
    """Loads a file anew, in a window of this size and colour scheme."""
    driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                           {"width": size[0], "height": size[1], "deviceScaleFactor": scale, "mobile": False})
    driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})
    driver.get("about:blank")
    driver.get(pathlib.Path(path).resolve().as_uri() + fragment)


def errors(driver):
    """The messages of the console since the last call. A refused request or script is one, too."""
    return [entry["message"] for entry in driver.get_log("browser")]
