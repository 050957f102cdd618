"""What the clients share: the loop over the operations."""
import contextlib
import json
import os
import socket
import sys

SERVER = os.environ["SERVER"]
TIMEOUT = 1.5  # seconds; below the workload's give_up_after


class Aborted(Exception):
    """The operation certainly had no effect."""


class Lines:
    """A TCP connection with lines that end in CRLF."""

    def __init__(self, port):
        self.socket = socket.create_connection((SERVER, port), TIMEOUT)
        self.input = self.socket.makefile("rb")

    def ask(self, request):
        self.socket.sendall(request.encode() + b"\r\n")
        return self.line()

    def line(self):
        line = self.input.readline()
        if not line.endswith(b"\r\n"):
            raise OSError("the server has closed the connection")
        return line[:-2].decode()

    def close(self):
        self.input.close()
        self.socket.close()


def serve(connect, errors=OSError):
    """Each operation is a method of what `connect` returns. After one of the errors its outcome is unknown; none is repeated."""
    client = None
    for line in sys.stdin:
        operation = json.loads(line)
        arguments = [operation[field] for field in ("key", "value") if field in operation]
        try:
            client = client or connect()
            answer = {"type": "ok", "value": getattr(client, operation["f"])(*arguments)}
        except Aborted:
            answer = {"type": "fail"}
        except errors as error:
            answer = {"type": "info", "error": repr(error)}
            if client:
                with contextlib.suppress(errors):
                    client.close()
            client = None
        sys.stdout.write(json.dumps(answer) + "\n")
        sys.stdout.flush()
