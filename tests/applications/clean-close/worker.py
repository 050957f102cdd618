"""The mistake: it survives every error of the socket, but not the end of the stream."""
import os
import socket
import time

FIXED = "FIXED" in os.environ

while True:
    try:
        with socket.create_connection(("broker", 5000), timeout=3) as broker:
            while True:
                job = broker.recv(100)
                if FIXED and not job:
                    raise ConnectionError("the broker has closed the connection")
                print("done", job[0])
    except OSError as error:
        print(error)
        time.sleep(1)
