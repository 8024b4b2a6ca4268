"""One release of the chart, as its operator sees it through helm, kubectl and the pods' ports."""
import base64
import json
import secrets
import urllib.request
from pathlib import Path

from checks import eventually, expect, run
from resp import Connection

CHART = str(Path(__file__).resolve().parents[3] / "docker/helm/akkakv")
NAMESPACE = f"test-{secrets.token_hex(2)}"
SERVERS = "data,sentinel,router"


def kubectl(*arguments, **options):
    return run("kubectl", "--namespace", NAMESPACE, *arguments, **options)


def apply(kind, name, **fields):
    kubectl("apply", "--filename", "-", stdin=json.dumps({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields}))


class Pod:
    def __init__(self, item):
        metadata, status = item["metadata"], item["status"]
        self.name, self.uid, self.address = metadata["name"], metadata["uid"], status.get("podIP")
        self.port = 26379 if metadata["labels"]["app.kubernetes.io/component"] == "sentinel" else 6379
        self.containers = status.get("containerStatuses", [])
        self.is_ready = "deletionTimestamp" not in metadata and any(container["ready"] for container in self.containers)
        self.restarts = sum(container["restartCount"] for container in self.containers)


class Release:
    def __init__(self, name, authority=None):
        self.name, self.prefix, self.authority = name, f"{name}-akkakv", authority
        self.host = f"{self.prefix}.{NAMESPACE}.svc.cluster.local"
        self.domain = f"{self.prefix}-nodes.{NAMESPACE}.svc.cluster.local"
        self.values = {"image.repository": "local.test/akkakv", "image.tag": "first"}
        self._earlier_values = None
        self.chart = CHART
        self.password = None
        self.shards = 1

    def install(self, values):
        self._helm("install", values)
        self.password = base64.b64decode(kubectl("get", "secret", f"{self.prefix}-auth", "--output", "jsonpath={.data.password}")).decode()

    def upgrade(self, values):
        self._earlier_values = dict(self.values)
        self._helm("upgrade", values)

    def roll_back(self):
        run("helm", "rollback", self.name, "--namespace", NAMESPACE)
        self.values = self._earlier_values

    def uninstall(self):
        run("helm", "uninstall", self.name, "--namespace", NAMESPACE)
        eventually(lambda: expect(not self.pods(), "pods outlast their release"))

    def _helm(self, verb, values):
        self.values |= values
        run("helm", verb, self.name, self.chart, "--namespace", NAMESPACE, *(f"--set={key}={value}" for key, value in self.values.items()))

    def selector(self, components=SERVERS):
        return f"--selector=app.kubernetes.io/instance={self.name},app.kubernetes.io/component in ({components})"

    def _items(self, kinds, components=SERVERS):
        return json.loads(kubectl("get", kinds, self.selector(components), "--output", "json"))["items"]

    def pods(self, components=SERVERS):
        return [Pod(item) for item in self._items("pods", components)]

    def connect(self, host=None):
        return Connection(host or self.host, self.authority and self.authority.client_context)

    def status(self):
        with urllib.request.urlopen(f"http://{self.prefix}-sentinel-0.{self.domain}:8080/status", timeout=30) as response:
            return json.load(response)

    def masters(self):
        """The names of the pods that are masters and have slots."""
        shards = [shard for shard in self.status()["shards"] if shard["slots"]]
        return [node["address"].split(".")[0] for shard in shards for node in shard["nodes"] if node["role"] == "master"]

    def settle(self):
        """Waits until both Kubernetes and the sentinels have nothing left to do."""
        eventually(self._expect_settled)

    def _expect_settled(self):
        pods = self.pods()
        unready = [pod.name for pod in pods if not pod.is_ready]
        expect(not unready, f"not ready: {unready}")
        for workload in self._items("statefulsets,deployments"):
            metadata, status = workload["metadata"], workload["status"]
            counts = {status.get(count) for count in ("replicas", "updatedReplicas", "readyReplicas")}
            counts.add(sum(pod.name.startswith(metadata["name"]) for pod in pods))
            expect(status.get("observedGeneration") == metadata["generation"] and counts == {workload["spec"]["replicas"]},
                   f"{metadata['name']} is not rolled out: {status}")
        status = self.status()
        expect(status["health"] == "healthy" and not status["moves"], f"{status['summary']} {status['problems']} {status['moves']}")
        shards = [(len(shard["nodes"]), shard["quorum_nodes"], bool(shard["slots"])) for shard in status["shards"]]
        expect(shards == [(3, 3, True)] * self.shards, f"not {self.shards} shards with a quorum of three and slots: {status['shards']}")
