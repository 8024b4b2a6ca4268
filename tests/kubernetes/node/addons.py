#!/usr/bin/env python3
"""Replaces add-ons that other clusters pull from a registry: DNS for Services and pods, and a volume provisioner."""
import http.client
import json
import socket
import ssl
import struct
import threading
import time
from pathlib import Path

NODE = "10.244.0.1"


class Api:
    def __init__(self):
        tls = ssl.create_default_context(cafile="/var/lib/pki/apiserver.crt")
        token = Path("/var/lib/pki/token").read_text().strip()
        self.connection = http.client.HTTPSConnection(NODE, 6443, context=tls, timeout=30)
        self.headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}

    def send(self, method, path, body=None):
        self.connection.request(method, path, body and json.dumps(body), self.headers)
        response = self.connection.getresponse()
        content = response.read()
        if response.status >= 400 and response.status != http.HTTPStatus.CONFLICT:
            raise OSError(f"{method} {path}: {content}")
        return json.loads(content)

    def items(self, path):
        return self.send("GET", path)["items"]


class Dns:
    """As in CoreDNS, a pod has a DNS name only while its endpoint is ready. With publishNotReadyAddresses it is ready from the start."""

    def __init__(self):
        self.addresses = {}

    def follow(self, api):
        addresses = {}
        for service in api.items("/api/v1/services"):
            if service["spec"].get("clusterIP", "None") != "None":
                addresses["{name}.{namespace}.svc.cluster.local".format(**service["metadata"])] = [service["spec"]["clusterIP"]]
        for part in api.items("/apis/discovery.k8s.io/v1/endpointslices?labelSelector=service.kubernetes.io/headless"):
            name = "{labels[kubernetes.io/service-name]}.{namespace}.svc.cluster.local".format(**part["metadata"])
            for endpoint in part.get("endpoints") or []:
                if endpoint["conditions"].get("ready"):
                    addresses.setdefault(name, []).extend(endpoint["addresses"])
                    if "hostname" in endpoint:
                        addresses[f"{endpoint['hostname']}.{name}"] = endpoint["addresses"]
        self.addresses = addresses

    def serve(self):
        with socket.socket(type=socket.SOCK_DGRAM) as listener:
            listener.bind((NODE, 53))
            while True:
                try:
                    query, client = listener.recvfrom(512)
                    listener.sendto(self.answer(query), client)
                except (OSError, IndexError, ValueError) as error:
                    print("DNS:", error)

    def answer(self, query):
        """The formats are those of RFC 1035, section 4.1."""
        header_bytes, type_a, class_internet, ttl_seconds = 12, 1, 1, 5
        authoritative_answer, no_such_name, name_of_question = 0x8580, 3, 0xC00C
        labels, at = [], header_bytes
        while length := query[at]:
            labels.append(query[at + 1:at + 1 + length].decode().lower())
            at += 1 + length
        known = self.addresses.get(".".join(labels))
        addresses = known if known and int.from_bytes(query[at + 1:at + 3], "big") == type_a else []
        header = query[:2] + struct.pack("!5H", authoritative_answer | (0 if known else no_such_name), 1, len(addresses), 0, 0)
        record = struct.pack("!3HIH", name_of_question, type_a, class_internet, ttl_seconds, 4)
        return header + query[header_bytes:at + 5] + b"".join(record + socket.inet_aton(address) for address in addresses)


def provide_volumes(api):
    """Like a fresh disk, a volume belongs to root, and a pod needs fsGroup to write to it."""
    for claim in api.items("/api/v1/persistentvolumeclaims"):
        metadata, wanted = claim["metadata"], claim["spec"]
        if wanted.get("volumeName"):
            continue
        directory = Path("/var/lib/volumes", metadata["uid"])
        (directory / "lost+found").mkdir(mode=0o700, parents=True, exist_ok=True)
        any_node = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}
        api.send("POST", "/api/v1/persistentvolumes", {
            "metadata": {"name": metadata["uid"]},
            "spec": {
                "claimRef": {key: metadata[key] for key in ("namespace", "name", "uid")},
                "accessModes": wanted["accessModes"],
                "capacity": wanted["resources"]["requests"],
                "storageClassName": wanted.get("storageClassName"),
                "local": {"path": str(directory)},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [any_node]}},
            },
        })


def main():
    api, dns = Api(), Dns()
    threading.Thread(target=dns.serve, daemon=True).start()
    while True:
        try:
            dns.follow(api)
            provide_volumes(api)
        except (OSError, http.client.HTTPException) as error:
            print("API:", error)
            api.connection.close()
        time.sleep(0.5)


if __name__ == "__main__":
    main()
