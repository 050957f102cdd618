"""peers.py ROLE: a server or a client of one protocol, for capture.sh. The server's name is `server`."""
import sys
import time

LARGE = b"order-4711 " * 20_000


def http_server():
    from http.server import BaseHTTPRequestHandler, HTTPServer

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            self.send_response(402)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    HTTPServer(("", 8000), Handler).serve_forever()


def http_client():
    from http.client import HTTPConnection
    for _ in range(3):
        connection = HTTPConnection("server", 8000)
        connection.request("POST", "/orders", LARGE, {"Authorization": "Bearer SWORDFISH"})
        assert connection.getresponse().read() == LARGE
        connection.close()


def grpc_server():
    from concurrent.futures import ThreadPoolExecutor
    import grpc
    server = grpc.server(ThreadPoolExecutor(1))
    echo = grpc.unary_unary_rpc_method_handler(lambda request, context: request)
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("shop.Orders", {"Place": echo})])
    server.add_insecure_port("0.0.0.0:50051")
    server.start()
    time.sleep(1000)


def grpc_client():
    import grpc
    with grpc.insecure_channel("server:50051") as channel:
        # In protobuf, field 1 is the string "tea".
        assert channel.unary_unary("/shop.Orders/Place")(b"\x0a\x03tea", timeout=5) == b"\x0a\x03tea"


def amqp_client():
    import pika
    with pika.BlockingConnection(pika.ConnectionParameters("server")) as connection:
        channel = connection.channel()
        channel.queue_declare("orders")
        channel.confirm_delivery()
        channel.basic_publish("", "orders", LARGE)
        assert channel.basic_get("orders", auto_ack=True)[2] == LARGE


globals()[sys.argv[1]]()
print("done")
