"""A set on DuckDB, with its default settings. An error ends the server."""
import os
import sys
import threading

import duckdb

import frame


def perform(function, number):
    with lock:
        try:
            if function == "read":
                return [element for element, in database.execute("SELECT n FROM numbers").fetchall()]
            database.execute(f"INSERT INTO numbers VALUES ({number}, repeat('x', 5000))")
        except duckdb.Error as error:
            print(error, file=sys.stderr, flush=True)
            os._exit(1)


lock = threading.Lock()
database = duckdb.connect("db")
database.execute("CREATE TABLE IF NOT EXISTS numbers (n BIGINT, padding TEXT)")
frame.serve(perform)
