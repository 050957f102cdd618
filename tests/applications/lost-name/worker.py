"""The mistake: it survives a refused connection, but not a name that does not resolve."""
import os
import socket
import time

EXPECTED = OSError if "FIXED" in os.environ else (ConnectionError, TimeoutError)

while True:
    try:
        with socket.create_connection(("broker", 5000), timeout=3) as broker:
            while broker.recv(100):
                print("done")
    except EXPECTED as error:
        print(error)
    time.sleep(1)
