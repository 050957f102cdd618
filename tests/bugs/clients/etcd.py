"""The workload `set` on etcd's JSON gateway. With the argument `join`, it stores some keys and adds its node to the cluster."""
import base64
import http.client
import json
import os
import sys

import driver


def encoded(value):
    return base64.b64encode(str(value).encode()).decode()


class Client(http.client.HTTPConnection):
    def __init__(self):
        super().__init__(driver.SERVER, 2379, timeout=driver.TIMEOUT)

    def call(self, path, **body):
        self.request("POST", f"/v3/{path}", json.dumps(body).encode())
        reply = self.getresponse()
        text = reply.read()
        if reply.status != 200:
            raise OSError(text[:200])
        return json.loads(text)

    def add(self, number):
        self.call("kv/put", key=encoded(f"n{number}"), value=encoded(number))

    def read(self):
        reply = self.call("kv/range", key=encoded("n"), range_end=encoded("o"))
        return [int(base64.b64decode(pair["value"])) for pair in reply.get("kvs", [])]

    def join(self, url):
        if any(url in member["peerURLs"] for member in self.call("cluster/member/list")["members"]):
            return
        for index in range(110):  # more than --snapshot-count, so that the new member gets a snapshot
            self.call("kv/put", key=encoded(f"data{index}"))
        self.call("cluster/member/add", peerURLs=[url])


if sys.argv[1:] == ["join"]:
    Client().join(f"http://{os.environ['NODE']}:2380")
else:
    driver.serve(Client, (OSError, http.client.HTTPException))
