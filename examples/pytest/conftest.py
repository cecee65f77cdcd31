import os
import subprocess
import urllib.error
import urllib.request
from pathlib import Path

import boto3
import pytest

HERE = Path(__file__).resolve().parent
STILLPOINT = os.environ.get("STILLPOINT", HERE / "../../bin/stillpoint")


@pytest.fixture(scope="session")
def endpoint():
    """Starts one server on a free port. It stops when pytest ends, or is killed."""
    with subprocess.Popen(
        [STILLPOINT, "--dev", "--port", "0", "--seed", HERE / "seed"],
        env={**os.environ, "STILLPOINT_STOP_WITH_STDIN": "true"},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
    ) as server:
        # Only the banner goes to stdout, so this pipe cannot fill up. pytest captures the warnings.
        for line in server.stdout:
            if line.startswith("  endpoint "):
                yield line.split()[1]
                return
        pytest.fail("Stillpoint did not start; see the captured stderr.")


@pytest.fixture
def dynamodb(endpoint):
    """Resets the tables to the seed, and returns a boto3 resource."""
    headers = {"X-Amz-Target": "Stillpoint.Reset", "Content-Type": "application/x-amz-json-1.0"}
    try:
        urllib.request.urlopen(urllib.request.Request(endpoint, b"{}", headers), timeout=60).close()
    except urllib.error.HTTPError as error:
        pytest.fail(f"Cannot reset Stillpoint: {error.read().decode()}", pytrace=False)
    return boto3.resource(
        "dynamodb",
        endpoint_url=endpoint,
        region_name="us-east-1",
        aws_access_key_id="local",
        aws_secret_access_key="local",
    )
