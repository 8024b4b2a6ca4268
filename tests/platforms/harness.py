"""What the checks of tests/try-platforms share: nodes of the program under test, a small client, and the count of results."""
import contextlib
import os
import shlex
import signal
import socket
import subprocess
import sys
import time

PROGRAM = sys.argv[1]
# Emulators on a busy machine are slow. Nothing waits this long unless it fails.
PATIENCE_SECONDS = 180

results = []
processes = []


class Error(str):
    """An error reply."""


class Client:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE_SECONDS)
        self.replies = self.socket.makefile("rb")

    def __call__(self, line, *more):
        words = [str(word).encode() for word in (*shlex.split(line), *more)]
        self.socket.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
        return self.read()

    def read(self):
        line = self.replies.readline().decode()
        if not line:
            raise ConnectionError("the server has closed the connection")
        kind, text = line[0], line[1:-2]
        if kind in "+-":
            return Error(text) if kind == "-" else text
        number = int(text)
        if kind == ":":
            return number
        if number < 0:
            return None
        return self.replies.read(number + 2)[:-2].decode() if kind == "$" else [self.read() for _ in range(number)]

    def info(self, section):
        return dict(line.split(":", 1) for line in self("INFO", section).splitlines() if ":" in line)


def until(condition, seconds=PATIENCE_SECONDS):
    """Returns the first true result of the condition, or None after the deadline. A failed connection counts as false."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if result := condition():
                return result
        time.sleep(0.1)
    return None


def free_port():
    """A port below the range of outgoing connections, so that none takes it while a node restarts."""
    while True:
        port = 11000 + int.from_bytes(os.urandom(2), "big") % 5000
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port


def start(*arguments, **variables):
    """Starts the program in the current directory. Its output goes to the file process.log."""
    name = f"process-{len(processes)}.log"
    with open(name, "wb") as log:
        process = subprocess.Popen(
            [PROGRAM, *map(str, arguments)], stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**os.environ, **variables}, start_new_session=True)
    process.log = name
    processes.append(process)
    return process


def output_of(process):
    with open(process.log, errors="replace") as log:
        return log.read()


def run(*arguments):
    """Runs the program to its end, and returns its exit code and output."""
    process = start(*arguments)
    return process.wait(PATIENCE_SECONDS), output_of(process)


def kill(process):
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def connect(port, process=None):
    """Waits until the port serves, or asks for a password."""
    def attempt():
        if process and process.poll() is not None:
            raise RuntimeError(f"the node has ended with exit code {process.returncode}")
        client = Client(port)
        return client if client("PING").startswith(("PONG", "NOAUTH")) else None

    if client := until(attempt):
        return client
    raise RuntimeError(f"nothing serves on port {port}")


def server(port, directory, *options, **variables):
    os.makedirs(directory, exist_ok=True)
    process = start("redis-server", "--bind", "127.0.0.1", "--port", port, "--dir", directory, "--enable-debug-command", "yes", *options, **variables)
    return process, connect(port, process)


def check(name, actual, expected=True):
    results.append(actual == expected)
    if not results[-1]:
        print(f"FAILED: {name}: expected {expected!r}, found {actual!r}", flush=True)


def check_contains(name, text, part):
    check(name, part if part in text else text, part)


def main(*groups):
    """Runs each group of checks, or those that the command line names, in a new directory below the current one. Exits with 1 if any has failed."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    home = os.getcwd()
    for group in (group for group in groups if group.__name__ in sys.argv[2:] or not sys.argv[2:]):
        first = len(results)
        os.mkdir(os.path.join(home, group.__name__))
        os.chdir(os.path.join(home, group.__name__))
        try:
            group()
        except (OSError, RuntimeError, subprocess.TimeoutExpired) as error:
            check("the group runs to its end", repr(error))
        finally:
            for process in processes:
                kill(process)
        print(f"{group.__name__}: {sum(results[first:])} of {len(results) - first} checks hold", flush=True)
        if not all(results[first:]):
            for process in processes:
                print(f"-- {process.args[1:]}", *output_of(process).splitlines()[-12:], sep="\n")
        processes.clear()
    sys.exit(0 if all(results) else 1)
