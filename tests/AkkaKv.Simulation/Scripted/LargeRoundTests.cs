using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Requests across shards whose records would be too large for the replicas. Keys with the tags <c>{a}</c> and <c>{b}</c> are on two shards.</summary>
public sealed class LargeRoundTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const int Megabyte = 1024 * 1024;

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, AppendFsync = null };

    [Fact]
    [Trait("Suite", "Long")]
    public void A_value_that_is_too_large_for_another_shard_is_refused_and_stays()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.Equal($"{257 * Megabyte}", Send(client, $"SETRANGE {{b}}large {(257 * Megabyte) - 1} x"));

        Assert.Equal("CROSSSLOT CROSSSLOT", Send(client, "RENAME {b}large {a}new | COPY {b}large {a}new"));

        Assert.Equal("1 0", Send(client, "EXISTS {b}large | EXISTS {a}new"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_script_that_makes_too_much_for_another_shard_has_no_effect()
    {
        const string Script = """
            local noise = {}
            for n = 1, 16384 do noise[n] = string.char(math.random(0, 255)) end
            redis.call('SET', KEYS[1], string.rep(table.concat(noise), 256))
            for n = 2, #KEYS do redis.call('COPY', KEYS[1], KEYS[n]) end
            """;
        StartWithPatientRouter(TwoShards);

        var reply = Ask(Router, ["EVAL", Script, "66", "{b}source", .. Enumerable.Range(0, 65).Select(number => $"{{a}}{number}")]);

        Assert.StartsWith("CROSSSLOT The values for other shards exceed 256 MB", reply, StringComparison.Ordinal);
        Assert.Equal("0", Ask(Router, "EXISTS", "{b}source", "{a}0"));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_transaction_that_makes_too_much_for_another_shard_is_undone_at_its_own()
    {
        const string Noise = "local noise = {} for n = 1, 16384 do noise[n] = string.char(math.random(0, 255)) end "
            + "return redis.call('SET', KEYS[1], string.rep(table.concat(noise), 256))";
        StartWithPatientRouter(TwoShards);
        Assert.Equal("OK", Ask(Router, "EVAL", Noise, "1", "{b}source"));
        var copies = string.Join(" | ", Enumerable.Range(0, 65).Select(number => $"COPY {{a}}first {{a}}{number}"));

        var replies = Send(Connect(Router), $"MULTI | INCR {{b}}n | DEL {{a}}first | RENAME {{b}}source {{a}}first | {copies} | EXEC");

        Assert.EndsWith("CROSSSLOT", replies, StringComparison.Ordinal);
        Assert.Equal("1 0", Send(Connect(Router), "EXISTS {b}source | EXISTS {b}n {a}first {a}0"));
    }

    [Theory]
    [InlineData("{a}large", "shard2")]
    [InlineData("{b}large", "shard1")]
    [Trait("Suite", "Long")]
    public void A_large_reply_reaches_the_client_without_entering_the_replication_stream(string key, string shard)
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Send(client, $"SETRANGE {key} {65 * Megabyte} x | MULTI | INCR {{b}}n | INCR {{a}}n | GET {key}");

        Assert.Equal((65 * Megabyte) + "1 1 x".Length, Send(client, "EXEC").Length);

        Assert.InRange(long.Parse(Info(MasterOf(shard), "replication", "master_repl_offset"), provider: null), 1, Megabyte);
    }
}
