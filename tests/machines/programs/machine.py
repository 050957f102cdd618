"""Prints what depends on Python's addresses, its random numbers and the order of its threads."""
import faulthandler
import hashlib
import math
import random
import threading
import time

faulthandler.enable()  # its stack for signals has the size that the kernel names


class Thing:
    def __init__(self, number):
        self.number = number


def work(number):
    time.sleep(random.random() / 1000)
    print(number, hex(id(bytearray(3 << 20))), threading.get_ident(), time.monotonic_ns())


large = [Thing(number) for number in range(100_000)]
print([thing.number for thing in set(large[::5000])], hash("text"), math.exp(random.random()), hashlib.sha256(b"").hexdigest())
for number in range(3):
    threading.Thread(target=work, args=[number]).start()
