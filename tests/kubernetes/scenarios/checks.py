"""Assertions, waiting, and calls of programs."""
import subprocess
import time

# The deadline for each awaited condition. It is many times what an idle machine needs, so that the tests also pass on a busy one.
DEADLINE_SECONDS = 420


class Failure(Exception):
    pass


def expect(holds, otherwise):
    if not holds:
        raise Failure(otherwise)


def eventually(attempt):
    """Repeats the attempt until it raises nothing, and returns its result. After the deadline it fails with the last error."""
    deadline = time.monotonic() + DEADLINE_SECONDS
    while True:
        try:
            return attempt()
        except (Failure, OSError) as error:
            expect(time.monotonic() < deadline, f"still after {DEADLINE_SECONDS} s: {error}")
        time.sleep(1)


def run(*command, stdin="", may_fail=False):
    done = subprocess.run(command, input=stdin, capture_output=True, text=True, errors="replace", timeout=DEADLINE_SECONDS)
    expect(done.returncode == 0 or may_fail, f"{' '.join(command)}: {done.stderr.strip()}")
    return done.stdout if done.returncode == 0 else done.stderr
