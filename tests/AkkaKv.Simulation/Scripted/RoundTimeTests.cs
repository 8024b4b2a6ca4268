using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The time of requests across shards. The tags <c>{b}</c>, <c>{c}</c> and <c>{a}</c> are on three shards, in this order.</summary>
public sealed class RoundTimeTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private static readonly ClusterOptions ThreeShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 3, AppendFsync = null };

    [Theory]
    [InlineData("shard1")]
    [InlineData("shard3")]
    public void Clocks_that_differ_shorten_no_lock_and_delete_no_key(string ahead)
    {
        StartWithPatientRouter(ThreeShards);
        var client = Connect(Router);
        MasterOf(ahead).Hardware.DateErrorMs += 3_000;
        const string Lock = "EVAL redis.call('INCR',KEYS[1]);return(redis.call('SET',KEYS[2],1,'NX','PX',2000)and(1)or(0)) 2 {b}n";

        Assert.Equal("1 0 OK 0", Send(client, $"{Lock} {{a}}lock | {Lock} {{a}}lock | SET {{a}}held 1 PX 2000 | {Lock} {{a}}held"));
        Assert.Equal("OK OK OK OK", Send(client, "SET {b}1 1 PX 2000 | RENAME {b}1 {a}1 | SET {a}2 1 PX 2000 | RENAME {a}2 {b}2"));

        Assert.All(["{a}lock", "{a}1", "{b}2"], key => Assert.InRange(Call(Router, "PTTL", key).Integer, 1_500, 2_050));
    }

    [Theory]
    [InlineData("shard1")]
    [InlineData("shard3")]
    public void The_fields_of_a_renamed_hash_keep_the_time_that_they_have_left(string ahead)
    {
        StartWithPatientRouter(ThreeShards);
        var client = Connect(Router);
        MasterOf(ahead).Hardware.DateErrorMs += 3_000;
        Assert.Equal("2 1 2 1", Send(client, "HSET {b}1 f 1 g 2 | HPEXPIRE {b}1 2000 FIELDS 1 f | HSET {a}2 f 1 g 2 | HPEXPIRE {a}2 2000 FIELDS 1 f"));

        Assert.Equal("OK QUEUED QUEUED OK OK", Send(client, "MULTI | RENAME {b}1 {a}1 | RENAME {a}2 {b}2 | EXEC"));

        foreach (var left in ((string[])["{a}1", "{b}2"]).Select(key => Call(Router, "HPTTL", key, "FIELDS", "2", "f", "g")))
        {
            Assert.InRange(left[0].Integer, 1_500, 2_050);
            Assert.Equal(-1, left[1].Integer);
        }
    }

    [Theory]
    [InlineData("MSETEX 3 {b}n 1 {c}n 1 {a}n 1 PX 50000")]
    [InlineData("MULTI | SET {b}n 1 EX 50 | SET {c}n 1 EX 50 | SET {a}n 1 EX 50 | EXEC")]
    [InlineData("EVAL redis.call('SETEX',KEYS[1],50,1);redis.call('SETEX','{c}n',50,1);redis.call('SETEX','{a}n',50,1) 1 {b}n")]
    public void All_keys_of_a_request_get_the_same_deadline(string request)
    {
        StartWithPatientRouter(ThreeShards);
        var client = Connect(Router);
        for (var round = 0; round < 20; round++)
        {
            Send(client, request);
            var deadline = Assert.Single(Send(client, "PEXPIRETIME {b}n | PEXPIRETIME {c}n | PEXPIRETIME {a}n").Split(' ').Distinct());
            Assert.DoesNotContain('-', deadline);
        }
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_transaction_reads_all_its_keys_at_one_time()
    {
        StartWithPatientRouter(ThreeShards);
        var client = Connect(Router);
        Assert.Equal("1", Send(client, "MSETEX 3 {b}n 1 {c}n 1 {a}n 1 PX 50000"));
        for (var round = 0; round < 40; round++)
        {
            Assert.Single(Send(client, "MULTI | PTTL {b}n | PTTL {c}n | PTTL {a}n | EXEC").Split(' ')[^3..].Distinct());
        }
    }
}
