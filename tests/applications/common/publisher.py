"""Publishes one job a second to RabbitMQ, and reconnects after any failure."""
import time

import pika

while True:
    try:
        with pika.BlockingConnection(pika.ConnectionParameters("broker", socket_timeout=3)) as connection:
            channel = connection.channel()
            channel.queue_declare("jobs", durable=True)
            while True:
                channel.basic_publish("", "jobs", b"job")
                connection.sleep(1)
    except Exception as error:  # pika raises errors of the resolver, of the socket and of several families of its own
        print(repr(error))
        time.sleep(2)
