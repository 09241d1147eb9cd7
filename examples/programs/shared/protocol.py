"""Reads chronik's requests and prints the responses, for the adapters in Python."""

import sys
from collections.abc import Callable


def serve(handle: Callable[[list[str]], list[str] | None]) -> None:
    """`handle` returns the words that follow "ok". It raises NotImplementedError for a request that it lacks."""
    for line in sys.stdin:
        try:
            response = ["ok", *(handle(line.split()) or [])]
        except NotImplementedError:
            response = ["unsupported"]
        except Exception as error:
            response = ["error", *repr(error).split()]
        print(*response, flush=True)
