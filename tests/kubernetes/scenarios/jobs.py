"""A job queue on a list, as Celery and Sidekiq keep one: a producer pushes jobs, and workers take them with BRPOP."""
import itertools
import threading
from collections import Counter

from checks import eventually, expect
from resp import ErrorReply

WORKERS = 3


class JobQueue:
    """A context manager that runs jobs before, during and after its block. Each job must run exactly once, and no client may lose its connection."""

    def __init__(self, release):
        self.release = release
        self.pushed, self.done, self.failures = [], [], []
        self._stop_pushing, self._stop_working = threading.Event(), threading.Event()
        self._producer = self._client(self._produce)
        self._workers = [self._client(self._work) for _ in range(WORKERS)]

    def __enter__(self):
        for thread in [self._producer, *self._workers]:
            thread.start()
        self._await_job()
        return self

    def __exit__(self, failure, *_):
        try:
            if not failure:
                self._finish()
        finally:
            self._stop_pushing.set()
            self._stop_working.set()

    def _finish(self):
        self._await_job()
        self._stop_pushing.set()
        self._producer.join()
        self._stop_working.set()
        for worker in self._workers:
            worker.join()
        expect(not self.failures, f"clients of the queue have failed: {self.failures}")
        pushed, done = Counter(self.pushed), Counter(self.done)
        expect(pushed == done, f"jobs lost: {list(pushed - done)[:10]}; run twice or although refused: {list(done - pushed)[:10]}")

    def _await_job(self):
        before = len(self.done)
        eventually(lambda: expect(len(self.done) > before or self.failures, "no job is run"))

    def _client(self, loop):
        def run():
            try:
                with self.release.connect() as connection:
                    connection.call("AUTH", self.release.password)
                    loop(connection)
            except (ErrorReply, OSError) as error:
                self.failures.append(error)

        return threading.Thread(target=run, daemon=True)

    def _produce(self, connection):
        for job in map(str, itertools.count()):
            if self._stop_pushing.wait(0.01):
                return
            call(connection, "LPUSH", "jobs", job)
            self.pushed.append(job)

    def _work(self, connection):
        """Ends when a pop that began after the last push finds the queue empty."""
        while True:
            is_last = self._stop_working.is_set()
            if popped := call(connection, "BRPOP", "jobs", "1"):
                self.done.append(popped[1])
            elif is_last:
                return


def call(connection, *words):
    """On a busy machine a failover can outlast the router's patience. TRYAGAIN says that the command has not run."""
    while True:
        try:
            return connection.call(*words)
        except ErrorReply as error:
            if error.code != "TRYAGAIN":
                raise
