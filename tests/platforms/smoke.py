"""smoke.py PROGRAM: what must work on every platform. It covers the code that calls the system: memory, Lua, files and sockets."""
import os

from harness import Error, check, check_contains, free_port, kill, main, run, server, until

WRITES = (
    "SET string v", "HSET hash f hello", "RPUSH list a b", "SADD set 1 x", "ZADD sorted -1.5 a", "XADD stream 1-1 a b", "PFADD counted a",
    "GEOADD places 13.4 52.5 b", """JSON.SET json $ '{"a":1.5}'""", "BF.ADD filter a", "TS.ADD series 1 0.5", "VADD vectors VALUES 2 1 0.5 a",
    "FT.CREATE index SCHEMA f TEXT", "SETRANGE large 5000000 x", "INCRBYFLOAT float 0.1")
BUSY = ("aof_rewrite_in_progress", "aof_rewrite_scheduled", "rdb_bgsave_in_progress")
DIRECTORY = "données été"


def check_saved(name, client):
    until(lambda: all(client.info("persistence")[field] == "0" for field in BUSY))
    state = client.info("persistence")
    check(name, [state[field] for field in (*BUSY, "aof_last_bgrewrite_status", "rdb_last_bgsave_status")], ["0", "0", "0", "ok", "ok"])


def check_accepted(client, line):
    reply = client(line)
    check(line, reply if isinstance(reply, Error) else True)


def check_scripts(client):
    script = "return cjson.encode({redis.call('get', 'string'), 1.5, string.format('%.2f', 1 / 3)})"
    check("a script formats numbers", client("EVAL", script, 0), '["v",1.5,"0.33"]')
    check_contains("a command fails in a script", client("EVAL", "return redis.call('incr', 'hash')", 0), "WRONGTYPE")
    check("a script catches an error", client("EVAL", "return select(2, pcall(error, 'x'))", 0), "x")


def one_node_and_its_replica():
    port = free_port()
    process, client = server(port, DIRECTORY, "--appendonly", "yes")
    for line in WRITES:
        check_accepted(client, line)
    check("search finds the hash", until(lambda: client("FT.SEARCH index hello NOCONTENT")[1:]), ["hash"])
    check_scripts(client)
    for line in ("SAVE", "SAVE", "BGSAVE", "BGREWRITEAOF", "CONFIG SET appendonly no", "CONFIG SET appendonly yes"):
        check_accepted(client, line)
        check_saved(line, client)

    client("SET last 1")
    digest = client("DEBUG DIGEST")
    kill(process)
    _, client = server(port, DIRECTORY, "--appendonly", "yes")
    check("the data survive a kill", client("DEBUG DIGEST"), digest)

    _, replica = server(free_port(), "replica", "--appendonly", "yes", "--replicaof", "127.0.0.1", port)
    check("a replica gets the data", until(lambda: replica("DEBUG DIGEST") == digest))
    check_saved("the replica saves them", replica)
    check("akkakv cli reads a key", run("cli", "-p", port, "get", "string")[1].strip(), "v")

    client("SAVE")
    client("FLUSHALL")
    check("FLUSHALL keeps the last snapshot", until(lambda: os.path.exists(f"{DIRECTORY}/before-flush-dump.rdb"), 30))


if __name__ == "__main__":
    main(one_node_and_its_replica)
