"""The client that writes through the Service during a step, and the record of the replies that it got."""
import itertools
import threading
import time
from collections import Counter

from checks import eventually, expect
from resp import ErrorReply


class Ledger:
    """Each write appends a new key's name to that key, so a lost or repeated write leaves a wrong value."""

    def __init__(self):
        self.new_keys = (f"write:{number}" for number in itertools.count())
        self.acknowledged = []
        self.refused = []

    def verify(self, release):
        """Only errors are retried: a wrong value fails at once."""
        expected = {key: key for key in self.acknowledged} | dict.fromkeys(self.refused)
        found = eventually(lambda: self._read(release, list(expected)))
        wrong = [f"{key} is {found[key]} instead of {value}" for key, value in expected.items() if found[key] != value]
        expect(not wrong, f"{len(wrong)} of {len(expected)} writes are lost, doubled, or executed though refused: {wrong[:10]}")

    @staticmethod
    def _read(release, keys):
        with release.connect() as connection:
            connection.call("AUTH", release.password)
            batches = (connection.call("MGET", *keys[at:at + 500]) for at in range(0, len(keys), 500))
            return dict(zip(keys, itertools.chain.from_iterable(batches)))


class Writer:
    """A context manager that writes up to fifty times a second. It waits for an acknowledged write both before and after the block."""

    def __init__(self, release, ledger):
        self.release, self.ledger = release, ledger
        self.writes = self.logins = self.longest_pause_seconds = 0
        self.errors = Counter()
        self._last_write_time = self._last_problem = None
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)

    def __enter__(self):
        self._thread.start()
        self._await_write()
        return self

    def __exit__(self, failure, *_):
        if not failure:
            self._await_write()
        self._stop.set()
        self._thread.join()

    def __str__(self):
        kinds = f" {dict(self.errors)}" if self.errors else ""
        return (f"writes {self.writes}, errors {self.errors.total()}{kinds}, reconnects {self.logins - 1}, "
                f"longest pause {self.longest_pause_seconds:.1f} s")

    def _await_write(self):
        before = self.writes
        eventually(lambda: expect(self.writes > before, f"no write is acknowledged: {self._last_problem}"))

    def _run(self):
        while not self._stop.wait(0.1):
            try:
                with self.release.connect() as connection:
                    connection.call("AUTH", self.release.password)
                    self.logins += 1
                    while not self._stop.wait(0.02):
                        self._write(connection)
            except ErrorReply as error:
                self._count(error)
            except OSError as error:
                self._last_problem = error

    def _write(self, connection):
        key = next(self.ledger.new_keys)
        try:
            connection.call("APPEND", key, key)
        except ErrorReply as error:
            self._count(error)
            if error.code != "UNKNOWNOUTCOME":
                self.ledger.refused.append(key)
            return
        self.ledger.acknowledged.append(key)
        now = time.monotonic()
        self.longest_pause_seconds = max(self.longest_pause_seconds, now - (self._last_write_time or now))
        self._last_write_time = now
        self.writes += 1

    def _count(self, error):
        if not self.errors[error.code]:
            print(f"{time.strftime('%T', time.gmtime())}    the client gets {error}")
        self.errors[error.code] += 1
        self._last_problem = error
