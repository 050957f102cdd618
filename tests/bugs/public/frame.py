"""The protocol of small/frame.h, for servers in Python."""
import contextlib
import json
import socketserver


def serve(perform, errors=OSError):
    """Answers each request with perform(function, number). One of the errors closes the connection without a reply."""
    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            with contextlib.suppress(OSError, errors):
                for line in self.rfile:
                    function, number = line.decode().split()
                    self.wfile.write(json.dumps(perform(function, int(number))).encode() + b"\n")

    socketserver.ThreadingTCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
