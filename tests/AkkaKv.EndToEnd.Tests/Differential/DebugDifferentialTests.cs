using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares DEBUG with a real redis-server, for the subcommands that test suites use, with valid and invalid arguments.</summary>
public sealed class DebugDifferentialTests
{
    private static readonly string[] Lines =
    [
        "DEBUG", "DEBUG FOO", "DEBUG SLEEP", "DEBUG SLEEP 0.001", "DEBUG SLEEP abc", "DEBUG SLEEP -1", "DEBUG ERROR", "DEBUG ERROR text",
        "DEBUG CHANGE-REPL-ID", "DEBUG CHANGE-REPL-ID 1",
        "DEBUG SET-ACTIVE-EXPIRE", "DEBUG SET-ACTIVE-EXPIRE 0", "DEBUG SET-ACTIVE-EXPIRE abc", "DEBUG SET-ACTIVE-EXPIRE 1", "DEBUG PAUSE-CRON",
        "DEBUG PAUSE-CRON 1", "DEBUG PAUSE-CRON x",
        "DEBUG REPLYBUFFER", "DEBUG REPLYBUFFER FOO 1", "DEBUG REPLYBUFFER PEAK-RESET-TIME", "DEBUG REPLYBUFFER PEAK-RESET-TIME never",
        "DEBUG REPLYBUFFER PEAK-RESET-TIME RESET",
        "DEBUG REPLYBUFFER PEAK-RESET-TIME 100", "DEBUG REPLYBUFFER PEAK-RESET-TIME x", "DEBUG REPLYBUFFER RESIZING 0", "DEBUG REPLYBUFFER RESIZING x",
        "DEBUG PROTOCOL", "DEBUG PROTOCOL foo", "DEBUG PROTOCOL string", "DEBUG PROTOCOL integer", "DEBUG PROTOCOL double", "DEBUG PROTOCOL bignum",
        "DEBUG PROTOCOL null", "DEBUG PROTOCOL array",
        "DEBUG PROTOCOL set", "DEBUG PROTOCOL map", "DEBUG PROTOCOL verbatim", "DEBUG PROTOCOL true", "DEBUG PROTOCOL false",
        "SET text abc", "HSET hash a 1", "ZADD zset 1 a", "SADD set a b", "XADD stream 1-1 a b", "RPUSH list a b c",
        "DEBUG HTSTATS", "DEBUG HTSTATS 99", "DEBUG HTSTATS -1", "DEBUG HTSTATS x", "DEBUG HTSTATS-KEY nokey", "DEBUG HTSTATS-KEY text",
        "DEBUG HTSTATS-KEY hash", "DEBUG HTSTATS-KEY list",
        "DEBUG LISTPACK nokey", "DEBUG LISTPACK text", "DEBUG LISTPACK hash", "DEBUG LISTPACK zset", "DEBUG LISTPACK set", "DEBUG LISTPACK list",
        "DEBUG LISTPACK stream",
        "DEBUG QUICKLIST nokey", "DEBUG QUICKLIST text", "DEBUG QUICKLIST list", "DEBUG QUICKLIST list 1", "DEBUG QUICKLIST list 1 2",
        "DEBUG REPLICATE", "DEBUG REPLICATE SET a b", "DEBUG SET-SKIP-CHECKSUM-VALIDATION 1", "DEBUG SET-SKIP-CHECKSUM-VALIDATION 0",
        "DEBUG DIGEST", "DEBUG DIGEST x", "DEBUG DIGEST-VALUE", "DEBUG DIGEST-VALUE text nokey set", "DEBUG OBJECT", "DEBUG OBJECT nokey", "DEBUG RELOAD FOO",
        "DEBUG RELOAD NOSAVE FOO",
        "DEBUG POPULATE", "DEBUG POPULATE x", "DEBUG POPULATE -1", "DEBUG POPULATE 2 foo -1", "DEBUG POPULATE 3", "DEBUG POPULATE 3 foo 4",
        "DEBUG POPULATE 3 bar 40", "DEBUG POPULATE 1 a 1 1",
        "DEBUG QUICKLIST-PACKED-THRESHOLD", "DEBUG QUICKLIST-PACKED-THRESHOLD x", "DEBUG QUICKLIST-PACKED-THRESHOLD 4gb", "DEBUG QUICKLIST-PACKED-THRESHOLD 0",
        "DEBUG DIGEST",
    ];

    [RequiresProgram("redis-server")]
    public void Its_subcommands_answer_as_those_of_redis_server()
    {
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        using EngineUnderTest engine = new();
        foreach (string line in Lines)
        {
            Assert.Equal((line, Ask(connection, line)), (line, Ask(engine, line)));
        }
    }

    [RequiresProgram("redis-server")]
    public void A_long_list_element_gets_its_own_quicklist_node()
    {
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        using EngineUnderTest engine = new();
        string longText = new('x', 12);
        string[] lines =
        [
            "DEBUG QUICKLIST-PACKED-THRESHOLD 10b", "RPUSH short a b c", $"RPUSH long {longText}", $"RPUSH mixed a {longText} b {longText} {longText} c d",
            "RPUSH numbers 1 1234567890 12345678901 2",
        ];
        foreach (string line in lines)
        {
            Assert.Equal(Ask(connection, line), Ask(engine, line));
        }

        foreach (string key in (string[])["short", "long", "mixed", "numbers"])
        {
            Assert.Equal(Ask(connection, $"DUMP {key}"), Ask(engine, $"DUMP {key}"));
            Assert.Equal(Nodes(Ask(connection, $"DEBUG OBJECT {key}")), Nodes(Ask(engine, $"DEBUG OBJECT {key}")));
        }

        Assert.Contains("ql_nodes:6 ", Ask(engine, "DEBUG OBJECT mixed"), StringComparison.Ordinal);
        Assert.Equal(Ask(connection, "DEBUG QUICKLIST-PACKED-THRESHOLD 0"), Ask(engine, "DEBUG QUICKLIST-PACKED-THRESHOLD 0"));
        Assert.Contains("ql_nodes:1 ", Ask(engine, "DEBUG OBJECT mixed"), StringComparison.Ordinal);
    }

    private static string Ask(RawConnection connection, string line) =>
        Encoding.Latin1.GetString(connection.Execute([DifferentialTestCommand.Of(line.Split(' '))])[0]);

    private static string Ask(EngineUnderTest engine, string line) => Encoding.Latin1.GetString(engine.Execute(DifferentialTestCommand.Of(line.Split(' '))));

    private static string Nodes(string description) => description[description.IndexOf("ql_nodes", StringComparison.Ordinal)..];
}
