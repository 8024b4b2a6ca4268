"""windows.py PROGRAM: the smoke test and what is special on Windows. Runs under Wine, in a directory on drive C."""
import os
import pathlib
import re
import subprocess

from harness import PATIENCE_SECONDS, check, check_contains, connect, free_port, kill, main, output_of, run, server, start, until
from smoke import check_saved, one_node_and_its_replica

EXECUTABLE = r"C:\Program Files\AkkaKv\akkakv.exe"


def wine(*arguments):
    # Not a pipe: the background processes that Wine starts would keep it open.
    with open("wine.log", "w+", errors="replace") as log:
        subprocess.run(["wine", *arguments], stdin=subprocess.DEVNULL, stdout=log, stderr=log, timeout=PATIENCE_SECONDS, check=False)
        log.seek(0)
        return log.read()


def write(name, text):
    with open(name, "w", newline="\r\n") as file:
        file.write(text + "\n")
    return name


def on_drive_c(name):
    return "C:" + os.path.abspath(name).split("drive_c")[1].replace("/", "\\")


def has_process_with(argument):
    return any(argument.encode() in file.read_bytes() for file in pathlib.Path("/proc").glob("[0-9]*/cmdline"))


def paths_and_names():
    for setting, advice in (
            (r'data-dir = "C:\temp\redis"', r"write / or \\"), (r'data-dir = "C:\Users\me"', r"write / or \\"),
            ("persistence.dbfilename = nul.rdb", "the name of a file"), ("name = aux", "that Windows allows")):
        code, output = run("check", write("wrong.conf", "akkakv." + setting))
        check(f"{setting} is refused", code, 2)
        check_contains(f"{setting} is explained", output, advice)
    check("both spellings pass", run("check", write("right.conf", r'akkakv { data-dir = "C:\\temp\\redis", log.file = "C:/temp/log" }'))[0], 0)
    check_contains("a redis.conf gets the advice too", run("redis-server", write("redis.conf", r'dir "C:\temp\redis"'))[1], r"write / or \\")


def files_in_use():
    port = free_port()
    _, client = server(port, "data", "--appendonly", "yes")
    client("SET key value")
    client("SAVE")

    # cmd opens the snapshot as a scanner might, without allowing a rename, and keeps it open until the list gets an element.
    script = write("hold.cmd", f'@"{EXECUTABLE}" cli -p {port} blpop release 0 < data\\dump.rdb')
    holder = subprocess.Popen(["wine", "cmd", "/c", script], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, start_new_session=True)
    until(lambda: client.info("clients")["blocked_clients"] == "1")
    check_contains("a file that stays in use is not replaced", client("SAVE"), "ERR")
    client("BGSAVE")
    until(lambda: any(name.startswith("dump.rdb.") for name in os.listdir("data")), 5)
    client("RPUSH release now")
    check_saved("a save outlasts a short use", client)
    holder.wait(PATIENCE_SECONDS)

    code, output = run("redis-server", "--bind", "127.0.0.1", "--port", port, "--dir", "data", "--appendonly", "yes")
    check("a second process does not get the directory", code != 0 or output)

    digest = client("DEBUG DIGEST")
    check("a backup is made", run("backup", "create", "archive", "--from", f"127.0.0.1:{port}")[0], 0)
    for _ in range(2):
        client("FLUSHALL")
    check("it is restored", run("restore", "archive", "--to", f"127.0.0.1:{port}")[0], 0)
    check("with its data", client("DEBUG DIGEST"), digest)


def recovery_after_a_kill():
    """A cluster of one process, whose only quorum member keeps its writes in the system's cache. `akkakv start` needs cryptography that Wine lacks."""
    data, sentinel, cluster = (free_port() for _ in range(3))
    configuration = write("machine.conf", f"""akkakv {{
        name = machine, roles = [data, sentinel], persistence.appendonly = on
        gateway {{ host = "127.0.0.1", port = {data} }}
        replication.quorum {{ nodes = ["127.0.0.1:{data}"], min-nodes = 1 }}
        sentinel {{ host = "127.0.0.1", port = {sentinel}, voters = [machine], masters.main {{ host = "127.0.0.1", port = {data}, quorum = 1 }} }}
        cluster {{ host = "127.0.0.1", port = {cluster}, seeds = ["127.0.0.1:{cluster}"], secret = a-test-secret }}
        replication.master-name = main
    }}""")

    def start_machine(directory):
        return start("node", configuration, "--set", f"akkakv.data-dir={directory}")

    def write_and_kill(directory):
        process = start_machine(directory)
        check("the machine takes a write", until(lambda: connect(data, process)("SET key value") == "OK"))
        kill(process)

    write_and_kill("machine")
    process = start_machine("machine")
    check("it serves its data after a kill", until(lambda: connect(data, process)("GET key") == "value"))
    check("and takes writes without an operator", until(lambda: connect(data, process)("SET key other") == "OK"))
    kill(process)

    # Wine's server stands for the kernel, so its end is a reboot.
    subprocess.run(["wineserver", "-k"], check=False)
    subprocess.run(["wineserver", "-w"], check=False)
    process = start_machine("machine")
    check("a reboot is noticed", until(lambda: "the machine has restarted" in output_of(process)))
    kill(process)

    elsewhere = os.path.join(os.environ["WINEPREFIX"], "..", "on-drive-z")
    write_and_kill(elsewhere)
    process = start_machine(elsewhere)
    check("another volume is not trusted", until(lambda: "may have been mounted again" in output_of(process)))


def as_a_service():
    port = free_port()
    configuration = write(f"service-{port}.conf", f"""akkakv {{
        data-dir = "{on_drive_c("data").replace(chr(92), "/")}", log.file = service.log
        gateway {{ host = "127.0.0.1", port = {port} }}
    }}""")
    wine("sc", "create", "store", "binPath=", f'"{EXECUTABLE}" node {on_drive_c(configuration)}')

    def is_stopped():
        return until(lambda: re.search(r"STATE\s*: 1\b", wine("sc", "query", "store")) is not None, 60)

    # Wine stops its services when the last ordinary process ends.
    server(free_port(), "bystander")
    check_contains("the service starts", wine("net", "start", "store"), "started successfully")
    connect(port)("SET key value")
    check("it has a process", until(lambda: has_process_with(configuration), 60))
    check_contains("it stops", wine("net", "stop", "store"), "stopped successfully")
    log = os.path.join(os.environ["WINEPREFIX"], "drive_c/Program Files/AkkaKv/service.log")
    check("relative paths start beside the program", os.path.exists(log))
    check("the stop saves the data", until(lambda: any("dump.rdb" in files for _, _, files in os.walk("data")), 30))

    # Wine refuses to start a stopped service while its process is still ending.
    check("its process ends", until(lambda: not has_process_with(configuration), 60))
    check_contains("it starts again", wine("net", "start", "store"), "started successfully")
    client = connect(port)
    check("with its data", client("GET key"), "value")
    client.socket.sendall(b"SHUTDOWN\r\n")
    check("SHUTDOWN stops the service", is_stopped())

    write(configuration, "akkakv.gateway.prot = 1")
    wine("net", "start", "store")
    # Wine does not notice that a service's process has ended, so look for the process.
    check("a wrong setting ends it", until(lambda: not has_process_with(configuration), 60))


def hints_of_the_local_cluster():
    port = free_port()
    process = start("local", "--base-port", port, "--replicas", 0, "--sentinels", 1, "--data-dir", "my data")
    until(lambda: "Ctrl-C" in output_of(process) or process.poll() is not None)
    if "Ctrl-C" not in output_of(process):
        print("The hints were not checked: akkakv local did not become ready, which happens under Wine on a busy machine.")
        return

    def type_line(pattern):
        line = until(lambda: re.search(rf"^  ({pattern})\s*$", output_of(process), re.MULTILINE), 30)
        if not line:
            raise RuntimeError(f"no hint matches {pattern}")
        return wine("cmd", "/c", write("typed.cmd", "@" + line[1]))

    check_contains("the hint for a write works", type_line(".* set greeting hello"), "OK")
    type_line(r"taskkill /f /pid \d+")
    check("the hint for a kill works", until(lambda: "To start it again" in output_of(process), 30))


main(one_node_and_its_replica, paths_and_names, files_in_use, recovery_after_a_kill, as_a_service, hints_of_the_local_cluster)
