"""Saves the logs and state that are needed to understand a failure after the cluster is removed."""
import os
import threading
import time
from contextlib import suppress
from pathlib import Path

from release import NAMESPACE, kubectl

KEPT = Path("/var/log", NAMESPACE)


def keep_logs():
    """The kubelet deletes a pod's log with the pod. A hard link preserves it."""
    def link():
        while True:
            with suppress(FileNotFoundError):
                for log in Path("/var/log/pods").glob(f"{NAMESPACE}_*/*/*.log"):
                    _, pod, uid = log.parts[-3].split("_")
                    with suppress(FileExistsError):
                        os.link(log, KEPT / f"{pod}.{uid[:8]}.{log.parent.name}.{log.name}")
            time.sleep(1)

    KEPT.mkdir()
    threading.Thread(target=link, daemon=True).start()


def show_diagnostics():
    show("pods", kubectl("get", "pods,jobs,persistentvolumeclaims,endpointslices", "--output", "wide", may_fail=True), 60)
    show("events", kubectl("events", may_fail=True), 40)
    for log in sorted(KEPT.iterdir(), key=os.path.getmtime)[-20:]:
        show(log.name, log.read_text(errors="replace"), 25)
    for program in ("kubelet", "kube-proxy", "addons.py"):
        show(program, Path(f"/var/log/{program}.log").read_text(errors="replace"), 5)
    print(f"\nThe complete logs are in {os.environ['KUBE_TOOLS']}/cluster/log/{NAMESPACE}.")


def show(title, text, last_lines):
    print(f"\n-- {title}", *text.splitlines()[-last_lines:], sep="\n")
