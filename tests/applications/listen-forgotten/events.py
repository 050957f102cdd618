"""The mistake: the listener reconnects, but LISTEN belongs to a session, and it does not repeat that."""
import os
import select
import sys
import time

import psycopg2

FIXED = "FIXED" in os.environ


def connect():
    while True:
        try:
            connection = psycopg2.connect(host="db", user="postgres", connect_timeout=3, keepalives_idle=30, keepalives_interval=5)
            connection.autocommit = True
            return connection
        except psycopg2.OperationalError as error:
            print(error)
            time.sleep(2)


def notify():
    while True:
        connection = connect()
        try:
            while True:
                connection.cursor().execute("NOTIFY jobs")
                time.sleep(1)
        except psycopg2.Error as error:
            print(error)
            connection.close()


def listen():
    subscribed = False
    while True:
        connection = connect()
        try:
            if FIXED or not subscribed:
                connection.cursor().execute("LISTEN jobs")
                subscribed = True
            while True:
                select.select([connection], [], [])
                connection.poll()
                for notification in connection.notifies:
                    print("done", notification.channel)
                connection.notifies.clear()
        except psycopg2.Error as error:
            print(error)
            connection.close()


if sys.argv[1] == "notify":
    notify()
else:
    listen()
