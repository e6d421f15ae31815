"""The server that a test receives from the pytest plugin."""

from __future__ import annotations

import json
import os
import ssl
from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException, HTTPMessage, HTTPSConnection
from typing import Literal, Protocol
from urllib.parse import urlencode

__all__ = ["Ekd", "EkdError", "EkdFactory"]

_TIMEOUT_SECONDS = 60


class EkdError(Exception):
    """The server did not start, or a test control failed."""


class EkdFactory(Protocol):
    """The type of the fixture `ekd_factory`."""

    def __call__(self, *, seed: str | os.PathLike[str] | None = None, flags: str | Sequence[str] = ()) -> Ekd:
        """Starts a server that runs until it is stopped, or until the session ends."""


@dataclass(frozen=True)
class Ekd:
    """The address, the credentials and the test controls of a running server."""

    url: str
    host: str
    port: int
    ca_file: str | None
    """The CA that --auto-tls or --auto-mtls has generated."""
    cert_file: str | None
    """The client certificate that --auto-mtls has generated."""
    key_file: str | None
    """The key of `cert_file`."""
    root_password: str | None = field(repr=False)
    """The password of root, with --auto-auth or a seed that has users."""
    _marker: str | None = field(default=None, repr=False, compare=False)
    _stop: Callable[[], None] | None = field(default=None, repr=False, compare=False)

    @property
    def env(self) -> dict[str, str]:
        """The variables that `ekd run` would set for this server."""
        variables = {
            **dict.fromkeys(["ETCDCTL_ENDPOINTS", "ETCD_ENDPOINTS", "ETCD_ENDPOINT", "EKD_ENDPOINT"], self.url),
            "EKD_HOST": self.host,
            "EKD_PORT": str(self.port),
            "ETCDCTL_CACERT": self.ca_file,
            "ETCDCTL_CERT": self.cert_file,
            "ETCDCTL_KEY": self.key_file,
            "ETCDCTL_USER": self.root_password and f"root:{self.root_password}",
            "EKD_CREDENTIALS": self._marker,
        }
        return {name: value for name, value in variables.items() if value}

    def stop(self) -> None:
        """Ends the server for good, and removes its data. A second call does nothing."""
        if not self._stop:
            raise EkdError("only a server from a fixture can be stopped")
        self._stop()

    def reset(self) -> None:
        """Closes every connection, and restores the seed, the backup or the empty store."""
        self._post("reset")

    def restart(self, seconds: float = 0) -> None:
        """Closes every connection and keeps the data. The port then refuses connections for `seconds`."""
        self._post("restart", seconds=seconds)

    def advance_leases(self, seconds: float) -> int:
        """Ages every lease, and returns how many have expired."""
        return self._post("advance-leases", seconds=seconds)["expired"]

    def drop_streams(self) -> int:
        """Ends every stream with Unavailable, and returns their number."""
        return self._post("drop-streams")["dropped"]

    def fail_next(
        self, error: str, *, method: str | None = None, count: int = 1, when: Literal["before", "after"] = "before"
    ) -> None:
        """Fails the next calls to `method`, or to the KV service, with an error such as "no-leader"."""
        self._post("fail-next", error=error, method=method, count=count, when=when)

    def delay_next(
        self, seconds: float, *, method: str | None = None, count: int = 1, when: Literal["before", "after"] = "before"
    ) -> None:
        """Delays the next calls to `method`, or to the KV service. Other calls continue."""
        self._post("delay-next", seconds=seconds, method=method, count=count, when=when)

    def clear_faults(self) -> int:
        """Cancels the pending failures and delays, and returns how many calls they would have affected."""
        return self._post("clear-faults")["cleared"]

    def _post(self, control: str, **parameters: str | float | None) -> dict[str, int]:
        return self._request(control, **parameters)[0]

    def _request(self, control: str, **parameters: str | float | None) -> tuple[dict[str, int], HTTPMessage]:
        query = urlencode({name: value for name, value in parameters.items() if value is not None})
        try:
            with closing(self._connect()) as connection:
                connection.request("POST", f"/ekd/test/{control}?{query}")
                response = connection.getresponse()
                reply: dict[str, int] = json.load(response)
        except (OSError, HTTPException, ValueError) as error:
            raise EkdError(f"{control}: no reply from the test controls at {self.url}: {error}") from error
        if response.status != 200:
            raise EkdError(f"{control}: {reply['error']}")
        return reply, response.headers

    def _connect(self) -> HTTPConnection:
        # Unlike urllib, http.client ignores the proxy variables.
        if self.url.startswith("http:"):
            return HTTPConnection(self.host, self.port, timeout=_TIMEOUT_SECONDS)
        # The server is a child process on loopback, and a test may give it any certificate.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        if self.cert_file:
            context.load_cert_chain(self.cert_file, self.key_file)
        return HTTPSConnection(self.host, self.port, timeout=_TIMEOUT_SECONDS, context=context)
