"""A private certificate authority, used instead of cert-manager."""
import ssl
import tempfile
from pathlib import Path

from checks import run


class Authority:
    def __init__(self):
        # The node's /run is deleted with the cluster, so this directory needs no cleanup.
        self._directory = Path(tempfile.mkdtemp(dir="/run"))
        self._make("ca", "-addext", "keyUsage=critical,keyCertSign")
        self.client_context = ssl.create_default_context(cafile=self._directory / "ca.crt")

    def issue(self, *hosts):
        """Returns the contents of a TLS Secret, with a new key."""
        self._make("tls", "-CA", f"{self._directory}/ca.crt", "-CAkey", f"{self._directory}/ca.key",
                   "-addext", "basicConstraints=CA:FALSE", "-addext", "extendedKeyUsage=serverAuth,clientAuth",
                   "-addext", "subjectAltName=" + ",".join(f"DNS:{host}" for host in hosts))
        return {name: (self._directory / name).read_text() for name in ("tls.crt", "tls.key", "ca.crt")}

    def _make(self, name, *options):
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc", "-days", "90",
            "-subj", f"/CN={name}", "-keyout", f"{self._directory}/{name}.key", "-out", f"{self._directory}/{name}.crt", *options)
