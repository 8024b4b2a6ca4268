"""main.py quick|all|released: the scenarios. ../run starts this on the cluster's node."""
import os
import signal
import sys
import time
from contextlib import contextmanager

import steps
from authority import Authority
from checks import expect
from diagnostics import keep_logs, show_diagnostics
from jobs import JobQueue
from release import CHART, NAMESPACE, Release, kubectl
from writer import Ledger, Writer


def say(text):
    """Prints a line with the UTC time, so that it can be matched with the pods' logs."""
    print(time.strftime("%T", time.gmtime()), "", text)


@contextmanager
def under_load(title, release, ledger, allows_errors=True):
    """Errors and pauses depend on the machine's load, so most steps only report them. Wrong data, a refused password or a crash fails the test."""
    say(title)
    with Writer(release, ledger) as writer:
        yield
        release.settle()
    ledger.verify(release)
    say(f"  {writer}; all {len(ledger.acknowledged)} acknowledged writes are there")
    expect(not writer.errors.keys() & {"WRONGPASS", "NOAUTH"}, "the client's password was refused")
    expect(allows_errors or not writer.errors, "the client got an error reply")
    crashed = [pod.name for pod in release.pods() if pod.restarts]
    expect(not crashed, f"containers have restarted: {crashed}")


def quick():
    release, ledger = Release("kv"), Ledger()
    say("install with no values but the image")
    release.install({})
    release.settle()
    with under_load("inspect the defaults", release, ledger):
        steps.inspect_defaults(release)
    with under_load("delete all pods", release, ledger):
        steps.delete_all_pods(release)
    with under_load("upgrade to a new image and password", release, ledger):
        steps.upgrade(release)
    return release, ledger


def everything():
    release, ledger = quick()
    with under_load("delete the master's pod", release, ledger):
        steps.delete_master(release)
    with under_load("kill the master", release, ledger):
        steps.kill_master(release)
    with under_load("scale to 6 data pods: two shards", release, ledger):
        steps.scale(release, 6)
    with under_load("delete all pods of two shards", release, ledger):
        steps.delete_all_pods(release)
    with under_load("scale to 3 data pods: one shard", release, ledger):
        steps.scale(release, 3)
    with under_load("back up", release, ledger):
        before_backup = len(ledger.acknowledged)
        steps.back_up(release)
    say("uninstall")
    release.uninstall()

    del ledger.acknowledged[before_backup:]
    release = restore(release.name, ledger)
    with under_load("upgrade to a new image, password and certificate", release, ledger):
        steps.upgrade(release)
    with under_load("change the password and the certificate without a restart", release, ledger):
        steps.rotate_in_place(release)


def restore(archive, ledger):
    """The restore values stay set, so later steps show that no upgrade restores again."""
    say("restore into a fresh release with TLS")
    release = Release("restored", Authority())
    steps.issue_certificate(release, "first-certificate")
    release.install({"restore.existingClaim": "backups", "restore.archive": archive, "tls.existingSecret": "first-certificate"})
    # Verify before the release has settled: the first client that can log in must find all the data.
    ledger.verify(release)
    release.settle()
    say(f"  all {len(ledger.acknowledged)} writes from before the backup are there")
    return release


def from_last_release():
    release, ledger = Release("kv"), Ledger()
    say("install the last release with its own chart")
    release.chart = f"{os.environ['KUBE_TOOLS']}/released-chart"
    release.install({"image.tag": "released"})
    release.settle()
    release.chart = CHART
    with under_load("upgrade to this chart and image, and hold the feature level", release, ledger, allows_errors=False):
        steps.upgrade_with_held_level(release)
    with under_load("roll back to the last release", release, ledger, allows_errors=False):
        steps.roll_back(release)
    with under_load("upgrade for good, with a NetworkPolicy", release, ledger, allows_errors=False):
        release.values["networkPolicy.enabled"] = "true"
        steps.upgrade(release)
        steps.await_feature_level(release, 3)
    with under_load("delete the master's pod and kill the next master, under a job queue", release, ledger), JobQueue(release) as queue:
        steps.delete_master(release)
        steps.kill_master(release)
        release.settle()
    say(f"  each of {len(queue.pushed)} jobs has run once")
    with under_load("scale to 6 data pods: two shards", release, ledger):
        steps.scale(release, 6)
    with under_load("scale to 3 data pods: one shard", release, ledger):
        steps.scale(release, 3)


def main(scenario):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    started = time.monotonic()
    keep_logs()
    kubectl("create", "namespace", NAMESPACE)
    try:
        kubectl("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted")
        scenario()
        say(f"passed after {time.monotonic() - started:.0f} s")
    except Exception as error:
        say(f"FAILED: {error}")
        show_diagnostics()
        raise
    finally:
        kubectl("delete", "namespace", NAMESPACE, "--wait=false", may_fail=True)


if __name__ == "__main__":
    main({"quick": quick, "all": everything, "released": from_last_release}[sys.argv[1]])
