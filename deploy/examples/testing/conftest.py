# mypy: allow-untyped-decorators, disable-error-code="import"
import json
import os
from typing import Any
from urllib.request import Request, urlopen

import boto3
import pytest

ENDPOINT = os.environ.get("DYNAMODB_ENDPOINT", "http://127.0.0.1:8000")
KEY = "pytest" + os.environ.get("PYTEST_XDIST_WORKER", "")


def stator(operation: str, **request: object) -> None:
    headers = {
        "Content-Type": "application/x-amz-json-1.0",
        "X-Amz-Target": f"Stator.{operation}",
        "X-Amz-Date": "20260101T000000Z",
        "Authorization": f"AWS4-HMAC-SHA256 Credential={KEY}/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0",
    }
    urlopen(Request(ENDPOINT, json.dumps(request).encode(), headers)).close()


def client() -> Any:
    return boto3.client("dynamodb", "us-east-1", endpoint_url=ENDPOINT, aws_access_key_id=KEY, aws_secret_access_key="test")


@pytest.fixture
def dynamodb() -> Any:
    stator("ResetNamespace")
    return client()


@pytest.fixture
def undelayed(dynamodb: Any) -> Any:
    """A client for set-up and assertions. It depends on dynamodb for the reset."""
    result = client()
    for event in ("before-call", "after-call"):
        result.meta.events.register(event, lambda **_: stator("EndDelays"))
    return result
