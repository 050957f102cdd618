"""The workload `set` on MongoDB, with journaled writes."""
import pymongo

import driver


class Client:
    def __init__(self):
        link = pymongo.MongoClient(driver.SERVER, journal=True, retryWrites=False, timeoutMS=driver.TIMEOUT * 1000)
        self.numbers = link.app.numbers
        self.close = link.close

    def add(self, number):
        self.numbers.insert_one({"_id": number})

    def read(self):
        return [document["_id"] for document in self.numbers.find()]


driver.serve(Client, pymongo.errors.PyMongoError)
