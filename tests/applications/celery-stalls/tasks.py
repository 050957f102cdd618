"""The worker's task. As a program, it sends more tasks than the worker can do.

The mistake is in Celery 5.2 and its Kombu. A failed attempt to reconnect leaves a connection object behind. If the garbage
collector frees it after a later attempt has succeeded, its destructor ends the polling of the new connection. The backlog
makes that order likely: an idle worker sometimes recovers.
"""
import itertools
import os
import time

from celery import Celery
from kombu.exceptions import OperationalError

FIRST_BURST = 10

app = Celery("tasks", broker="redis://broker")
app.conf.broker_transport_options = {"socket_connect_timeout": 3}
app.conf.broker_connection_retry = "FIXED" not in os.environ


@app.task(name="work")
def work():
    time.sleep(2)
    print("done")


if __name__ == "__main__":
    for sent in itertools.count():
        try:
            work.delay()
        except OperationalError as error:
            print(error)
        if sent >= FIRST_BURST:
            time.sleep(1)
