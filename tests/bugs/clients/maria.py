"""The workload `serializable-list-append` on MariaDB."""
import pymysql
from pymysql.constants.ER import LOCK_DEADLOCK

import driver

APPEND = "INSERT INTO lists VALUES (%s, %s) ON DUPLICATE KEY UPDATE items = CONCAT(items, ' ', VALUES(items))"


class Client:
    def __init__(self):
        self.link = pymysql.connect(host=driver.SERVER, user="app", database="app",
                                    connect_timeout=driver.TIMEOUT, read_timeout=driver.TIMEOUT)
        self.rows = self.link.cursor()
        self.close = self.link.close

    def access(self, function, key, value):
        if function == "r":
            self.rows.execute("SELECT items FROM lists WHERE id = %s", [key])
            return [function, key, [int(item) for items, in self.rows for item in items.split()]]
        self.rows.execute(APPEND, [key, value])
        return [function, key, value]

    def txn(self, accesses):
        try:
            results = [self.access(*access) for access in accesses]
        except pymysql.OperationalError as error:
            if error.args[0] == LOCK_DEADLOCK:
                raise driver.Aborted from error
            raise
        self.link.commit()
        return results


driver.serve(Client, (pymysql.Error, OSError))
