"""The HTTP client for single requests, such as those that prepare a measurement."""

import hashlib
import hmac
import http.client
import json
import ssl
import time
from collections.abc import Callable, Mapping
from contextlib import closing
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

TARGET_PREFIX = "DynamoDB_20120810."
TIMEOUT_SECONDS = 120


class Security(NamedTuple):
    """The output of `stator init`, and the administrator's access key."""

    directory: Path
    key_id: str
    secret: str

    @property
    def authority(self) -> Path:
        return self.directory / "ca/ca.crt"


class ResponseError(OSError):
    """A status other than 200. The message includes the body."""


@cache
def tls_context(security: Security) -> ssl.SSLContext:
    context = ssl.create_default_context(cafile=security.authority)
    context.check_hostname = False  # The certificates of the metrics ports name roles.
    context.load_cert_chain(security.directory / "monitor/tls.crt", security.directory / "monitor/tls.key")
    return context


def signed_headers(port: int, operation: str, body: bytes, key_id: str, secret: str) -> dict[str, str]:
    date = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = {"content-type": "application/x-amz-json-1.0", "host": f"127.0.0.1:{port}", "x-amz-date": date, "x-amz-target": TARGET_PREFIX + operation}
    names, scope = ";".join(headers), f"{date[:8]}/us-east-1/dynamodb/aws4_request"
    request = "\n".join(["POST", "/", "", *(f"{name}:{value}" for name, value in headers.items()), "", names, hashlib.sha256(body).hexdigest()])
    key = f"AWS4{secret}".encode()
    for text in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{date}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}"]:
        key = hmac.digest(key, text.encode(), "sha256")
    return headers | {"authorization": f"AWS4-HMAC-SHA256 Credential={key_id}/{scope}, SignedHeaders={names}, Signature={key.hex()}"}


class Client(NamedTuple):
    """Uses a new connection to 127.0.0.1 for each request."""

    port: int
    security: Security | None = None

    @property
    def access_key(self) -> tuple[str, str]:
        return (self.security.key_id, self.security.secret) if self.security else ("test", "")

    def send(self, path: str, body: bytes | None = None, headers: Mapping[str, str] | None = None) -> str:
        return self._exchange(path, body, headers)[1]

    def _exchange(self, path: str, body: bytes | None, headers: Mapping[str, str] | None) -> tuple[http.client.HTTPResponse, str]:
        if self.security:
            connection: http.client.HTTPConnection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS, context=tls_context(self.security))
        else:
            connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS)
        with closing(connection):
            connection.request("GET" if body is None else "POST", path, body, dict(headers or {}))
            response = connection.getresponse()
            text = response.read().decode()
        if response.status != 200:
            raise ResponseError(f"127.0.0.1:{self.port}{path} answered {response.status}: {text}")
        return response, text

    def console(self) -> Callable[..., Any]:
        """Signs in to the console, and returns a function that calls it. Unlike a command, a call starts no JVM."""
        headers = {"x-stator-console": "1", "content-type": "application/json"}
        if self.security:
            key = json.dumps({"accessKeyId": self.security.key_id, "secretAccessKey": self.security.secret}).encode()
            headers["cookie"] = self._exchange("/console/api/sign-in", key, headers)[0].headers["set-cookie"].split(";")[0]
        return lambda name, **members: json.loads(self.send(f"/console/api/{name}", json.dumps(members).encode(), headers))

    def call(self, operation: str, **members: object) -> Any:
        """Calls the DynamoDB API."""
        body = json.dumps(members).encode()
        return json.loads(self.send("/", body, signed_headers(self.port, operation, body, *self.access_key)))
