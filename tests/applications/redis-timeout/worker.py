"""The mistake: redis-py's TimeoutError is no ConnectionError, so one slow answer ends the thread that does the work."""
import os
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import redis

EXPECTED = (redis.ConnectionError, redis.TimeoutError) if "FIXED" in os.environ else redis.ConnectionError


def work():
    store = redis.Redis("store", socket_timeout=1)
    while True:
        try:
            print("done", store.incr("rounds"))
        except EXPECTED as error:
            print(error)
        time.sleep(1)


class Health(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(200 if thread.is_alive() else 503)
        self.end_headers()


thread = threading.Thread(target=work)
thread.start()
HTTPServer(("127.0.0.1", 8080), Health).serve_forever()
