"""An operator's actions on a running release. Each checks that it has taken effect."""
import re
import secrets
import ssl

from checks import eventually, expect, run
from release import apply, kubectl
from resp import ErrorReply


def inspect_defaults(release):
    counts = {role: len(release.pods(role)) for role in ("data", "sentinel", "router")}
    expect(counts == {"data": 3, "sentinel": 3, "router": 2}, f"the pods are {counts}")
    await_login(release, "not-the-password", "WRONGPASS")
    # The command of the chart's notes; its exit code says healthy.
    eventually(lambda: kubectl("exec", f"{release.prefix}-sentinel-0", "--", "akkakv", "status", "http://127.0.0.1:8080"))


def delete_master(release):
    master = release.masters()[0]
    kubectl("delete", "pod", master)
    release.settle()
    expect(master not in release.masters(), f"{master} has not handed over")


def kill_master(release):
    """Kills a master through the container runtime, because even a forced pod deletion sends SIGTERM first."""
    name = release.masters()[0]
    master = next(pod for pod in release.pods("data") if pod.name == name)
    container = master.containers[0]["containerID"].removeprefix("containerd://")
    run("ctr", "--namespace", "k8s.io", "tasks", "kill", "--signal", "KILL", container)
    kubectl("delete", "pod", name)


def delete_all_pods(release):
    before = {pod.uid for pod in release.pods()}
    kubectl("delete", "pods", release.selector(), "--wait=false")
    eventually(lambda: expect(not (left := [pod.name for pod in release.pods() if pod.uid in before]), f"not stopped: {left}"))


def scale(release, data_pods):
    kubectl("scale", "statefulset", f"{release.prefix}-data", f"--replicas={data_pods}")
    release.shards = data_pods // 3
    release.settle()
    eventually(lambda: expect(all(shard["keys"] for shard in release.status()["shards"]), "a shard has no keys"))


def upgrade(release):
    """One upgrade to a new image and a new password, and to a new certificate if the release has TLS."""
    password = secrets.token_hex(16)
    values = {"image.tag": "second", "auth.password": password}
    if release.authority:
        values["tls.existingSecret"] = "second-certificate"
        certificate = issue_certificate(release, "second-certificate")
    release.upgrade(values)
    await_image(release, "second")
    if release.authority:
        await_certificate(release, certificate)
    switch_password(release, password)


def upgrade_with_held_level(release):
    release.upgrade({"image.tag": "second", "sentinel.config": "akkakv.sentinel.hold-feature-level = on"})
    await_image(release, "second")
    status = release.status()
    expect(status["feature_level"] == 2, f"the feature level is {status['feature_level']}")


def roll_back(release):
    release.roll_back()
    await_image(release, "released")


def await_image(release, tag):
    release.settle()
    for pod in release.pods():
        expect(kubectl("exec", pod.name, "--", "cat", "/etc/image-tag") == tag, f"{pod.name} does not run the image {tag}")


def await_feature_level(release, level):
    """Follows docs/guides/kubernetes.md: the sentinels forget each replaced router that the status names."""
    def attempt():
        status = release.status()
        for address in re.findall(r"[\d.]+:\d+", status["feature_level_obstacle"] or ""):
            forget = f"REDISCLI_AUTH=$(cat /secrets/internal/password) akkakv cli -p 26379 --user akkakv-internal SENTINEL FORGET-PROCESS {address}"
            for pod in release.pods("sentinel"):
                kubectl("exec", pod.name, "--", "sh", "-c", forget, may_fail=True)
        expect(status["feature_level"] == level, f"the feature level waits: {status['feature_level_obstacle']}")

    eventually(attempt)


def rotate_in_place(release):
    before = {pod.uid for pod in release.pods()}
    password = secrets.token_hex(16)
    certificate = issue_certificate(release, release.values["tls.existingSecret"])
    release.upgrade({"auth.password": password})
    deliver_secrets(release)
    await_certificate(release, certificate)
    switch_password(release, password)
    expect({pod.uid for pod in release.pods()} == before, "pods were replaced")


def back_up(release):
    apply("PersistentVolumeClaim", "backups", spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}})
    release.upgrade({"backup.mode": "scheduled", "backup.existingClaim": "backups", "backup.archive": release.name})
    kubectl("create", "job", "backup-now", "--from", f"cronjob/{release.prefix}-backup")
    eventually(lambda: kubectl("wait", "--for", "condition=Complete", "job/backup-now"))


def switch_password(release, password):
    """Follows docs/guides/kubernetes.md: both passwords work, the client switches to the new one, and the old one is retired."""
    previous = release.password
    await_login(release, password, "OK")
    release.password = password
    await_login(release, previous, "OK")
    kubectl("patch", "secret", f"{release.prefix}-auth", "--patch", '{"data":{"password.previous":null}}')
    deliver_secrets(release)
    await_login(release, previous, "WRONGPASS")


def deliver_secrets(release):
    """The kubelet refreshes a pod's files about once a minute, and whenever the pod changes."""
    kubectl("annotate", "pods", release.selector(), "--overwrite", f"refresh={secrets.token_hex(4)}")


def await_login(release, password, expected):
    """Waits until the Service and each data node answer AUTH with the expected reply."""
    def attempt(host):
        with release.connect(host) as connection:
            try:
                reply = connection.call("AUTH", password)
            except ErrorReply as error:
                reply = error.code
        expect(reply == expected, f"{host} answers AUTH with {reply} instead of {expected}")

    for host in [f"{pod.name}.{release.domain}" for pod in release.pods("data")] + [release.host]:
        eventually(lambda: attempt(host))


def issue_certificate(release, secret):
    files = release.authority.issue(release.host, f"*.{release.domain}")
    apply("Secret", secret, type="kubernetes.io/tls", stringData=files)
    return files["tls.crt"]


def await_certificate(release, certificate):
    for pod in release.pods():
        eventually(lambda: expect(ssl.get_server_certificate((pod.address, pod.port), timeout=30) == certificate,
                                  f"{pod.name} shows another certificate"))
