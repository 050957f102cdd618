"""The workloads `set` and `serializable-list-append` on PostgreSQL."""
import psycopg2

import driver

# The shortest checkpoint_timeout is 30 s, so no timed checkpoint would meet a fault.
ADDS_PER_CHECKPOINT = 20
APPEND = "INSERT INTO lists VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET items = lists.items || excluded.items"


class Client:
    def __init__(self):
        self.link = psycopg2.connect(host=driver.SERVER, dbname="postgres", sslmode="disable", gssencmode="disable")
        self.link.set_session(isolation_level="SERIALIZABLE", autocommit=True)
        self.rows = self.link.cursor()
        self.close = self.link.close
        self.adds = 0

    def add(self, number):
        self.adds += 1
        if self.adds % ADDS_PER_CHECKPOINT == 0:
            self.rows.execute("CHECKPOINT")
        self.rows.execute("INSERT INTO numbers VALUES (%s, repeat('x', 1000))", [number])

    def read(self):
        self.rows.execute("SELECT n FROM numbers")
        return [number for number, in self.rows]

    def access(self, function, key, value):
        if function == "r":
            self.rows.execute("SELECT items FROM lists WHERE key = %s", [key])
            return [function, key, (self.rows.fetchone() or [[]])[0]]
        self.rows.execute(APPEND, [key, [value]])
        return [function, key, value]

    def txn(self, accesses):
        try:
            with self.link:  # a transaction, despite autocommit
                return [self.access(*access) for access in accesses]
        except psycopg2.extensions.TransactionRollbackError as error:
            raise driver.Aborted from error


driver.serve(Client, psycopg2.Error)
