"""The workload `set` on beanstalkd: each element is a job."""
import driver

BATCH = 500


class Client(driver.Lines):
    def add(self, number):
        reply = self.ask(f"put 0 0 60 {len(str(number))}\r\n{number}")
        if not reply.startswith("INSERTED"):
            raise OSError(reply)

    def peek(self, jobs):
        self.socket.sendall("".join(f"peek {job}\r\n" for job in jobs).encode())
        for _ in jobs:
            reply = self.line()
            if reply.startswith("FOUND"):
                yield int(self.line())
            elif reply != "NOT_FOUND":
                raise OSError(reply)

    def read(self):
        # A failed put uses up an id, so only several empty batches mark the end.
        numbers, first, empty = [], 1, 0
        while empty < 3:
            batch = list(self.peek(range(first, first + BATCH)))
            numbers += batch
            first += BATCH
            empty = 0 if batch else empty + 1
        return numbers


driver.serve(lambda: Client(11300))
