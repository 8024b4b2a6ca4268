"""musl.py PROGRAM: the smoke test, and a node on a system without Lua."""
from harness import check, check_contains, free_port, main, server
from smoke import one_node_and_its_replica


def without_the_systems_lua():
    process, client = server(free_port(), "data", WITHOUT_LUA="1")
    with open(f"/proc/{process.pid}/maps") as maps:
        libraries = maps.read()
    check("the node runs on musl alone", ("musl" in libraries, "/libc.so.6" in libraries), (True, False))
    # With the bundled library, which needs glibc, formatting this number would crash the process.
    check_contains("a script is refused", client("EVAL", "return redis.call('incr', 'n') .. ''", 0), "lua5.4-libs")
    check("the node still serves", client("PING"), "PONG")


main(without_the_systems_lua, one_node_and_its_replica)
