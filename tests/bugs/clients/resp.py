"""The workload `set` on Redis or Valkey."""
import driver


class Client(driver.Lines):
    def call(self, command):
        """Returns an integer reply, or the length of an array."""
        reply = self.ask(command)
        if reply.startswith("-"):
            raise OSError(reply)
        return int(reply[1:])

    def add(self, number):
        self.call(f"SADD numbers {number}")

    def read(self):
        lengths_and_members = [self.line() for _ in range(2 * self.call("SMEMBERS numbers"))]
        return [int(member) for member in lengths_and_members[1::2]]


driver.serve(lambda: Client(6379))
