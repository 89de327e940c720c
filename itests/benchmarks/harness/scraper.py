"""Fetches a node's metrics without a pause, and prints a line after the first response. Runs in its namespaces."""

import http.client
import time

# All releases listen on this port.
PORT = 9666
START_TIMEOUT_SECONDS = 60


def scrape() -> None:
    connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=START_TIMEOUT_SECONDS)
    try:
        connection.request("GET", "/metrics")
        response = connection.getresponse()
        if response.status != http.client.OK or not response.read():
            raise ConnectionError(f"/metrics returned status {response.status}")
    finally:
        connection.close()


def await_server() -> None:
    """The web server may start after the node is ready."""
    deadline = time.monotonic() + START_TIMEOUT_SECONDS
    while True:
        try:
            return scrape()
        except ConnectionError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.1)


if __name__ == "__main__":
    await_server()
    print("ready", flush=True)
    while True:
        scrape()
