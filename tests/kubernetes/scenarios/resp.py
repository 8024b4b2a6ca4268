"""A Redis client that never retries, so that it hides nothing that an application would notice."""
import socket

from checks import Failure


class ErrorReply(Failure):
    @property
    def code(self):
        return str(self).split()[0]


class Connection:
    def __init__(self, host, tls):
        # A packet for a pod that has just gone gets no answer, and the next attempt may reach another pod.
        self.socket = socket.create_connection((host, 6379), timeout=2)
        self.socket.settimeout(30)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname=host)
        self.replies = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.replies.close()
        self.socket.close()

    def call(self, *words):
        self.socket.sendall((f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)).encode("ascii"))
        return self._reply()

    def _reply(self):
        line = self._complete(self.replies.readline())
        match line[0], line[1:]:
            case "-", text:
                raise ErrorReply(text)
            case "$", "-1":
                return None
            case "$", length:
                return self._complete(self.replies.read(int(length) + 2))
            case "*", count:
                return [self._reply() for _ in range(int(count))]
            case _, text:
                return text

    @staticmethod
    def _complete(received):
        if not received.endswith(b"\r\n"):
            raise ConnectionError("the server has closed the connection")
        return received[:-2].decode()
