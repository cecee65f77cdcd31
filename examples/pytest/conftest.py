import os
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path

import boto3
import pytest

HERE = Path(__file__).resolve().parent
STILLPOINT = os.environ.get("STILLPOINT", HERE / "../../bin/stillpoint")


def start_server():
    """Starts a server on a free port. It stops when pytest ends, or is killed."""
    try:
        return subprocess.Popen(
            [STILLPOINT, "--dev", "--port", "0", "--seed", HERE / "seed"],
            env={**os.environ, "STILLPOINT_STOP_WITH_STDIN": "true"},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
    except OSError as error:
        sys.exit(f"Cannot run {STILLPOINT}: {error.strerror}. Set STILLPOINT to the path of bin/stillpoint.")


def read_banner(server):
    """Waits until the server is ready. Returns its endpoint and the link to its web console."""
    # Only the banner goes to stdout, so this pipe cannot fill up. pytest captures the warnings.
    for line in server.stdout:
        if line.startswith("  endpoint "):
            endpoint = line.split()[1]
        elif line.startswith("  console   not running"):
            return endpoint, "not running"
        elif "#sign-in=" in line:
            return endpoint, line.strip()
    sys.exit("Stillpoint did not start; see its messages above.")


def point_clients_at(endpoint):
    """Makes all DynamoDB clients that are created from now on use the endpoint, without a proxy."""
    no_proxy = os.environ.get("no_proxy", os.environ.get("NO_PROXY", ""))
    if no_proxy != "*":
        os.environ["no_proxy"] = f"127.0.0.1,{no_proxy}"
    os.environ.pop("AWS_SESSION_TOKEN", None)
    os.environ.pop("AWS_SECURITY_TOKEN", None)
    os.environ.update(
        AWS_ENDPOINT_URL_DYNAMODB=endpoint,
        AWS_ENDPOINT_URL_DYNAMODB_STREAMS=endpoint,
        AWS_IGNORE_CONFIGURED_ENDPOINT_URLS="false",
        AWS_REGION="us-east-1",
        AWS_DEFAULT_REGION="us-east-1",
        AWS_ACCESS_KEY_ID="local",
        AWS_SECRET_ACCESS_KEY="local",
    )


# A fixture would run too late for a module that creates its client when it is imported.
# If this file needs your application, import it below these lines.
SERVER = start_server()
ENDPOINT, CONSOLE = read_banner(SERVER)
point_clients_at(ENDPOINT)


def pytest_report_header():
    return f"Stillpoint console: {CONSOLE}"


def pytest_unconfigure():
    SERVER.communicate(timeout=60)  # Closes stdin, and waits for the server to stop.


@pytest.fixture
def dynamodb():
    """Resets the tables to the seed, and returns a boto3 resource."""
    headers = {"X-Amz-Target": "Stillpoint.Reset", "Content-Type": "application/x-amz-json-1.0"}
    try:
        urllib.request.urlopen(urllib.request.Request(ENDPOINT, b"{}", headers), timeout=60).close()
    except urllib.error.HTTPError as error:
        pytest.fail(f"Cannot reset Stillpoint: {error.read().decode()}", pytrace=False)
    return boto3.resource("dynamodb", endpoint_url=ENDPOINT)
