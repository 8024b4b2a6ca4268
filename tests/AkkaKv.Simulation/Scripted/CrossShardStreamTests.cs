using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>XREAD and XREADGROUP with streams on two shards. Keys with the tag <c>{b}</c> are on the first, and those with <c>{a}</c> on the last.</summary>
public sealed class CrossShardStreamTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Groups = "XGROUP CREATE {b}s g 0 MKSTREAM | XGROUP CREATE {a}s g 0 MKSTREAM";
    private const string GroupRead = "XREADGROUP GROUP g c BLOCK 0 STREAMS {b}s {a}s > >";

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    private readonly List<string> _answers = [];

    [Theory]
    [InlineData("2")]
    [InlineData("3")]
    public void Streams_are_read_in_the_order_of_their_keys_and_never_travel_whole(string protocol)
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Send(client, $"HELLO {protocol} | {Groups} | XADD {{a}}s 1 a 1 | XADD {{a}}s 2 a 2 | XADD {{b}}s 3 b 3 | XADD {{b}}t 4 t 4");
        Assert.Equal("{b}t 4-0 t 4 {a}s 1-0 a 1 {b}s 3-0 b 3", Send(client, "XREAD COUNT 1 STREAMS {b}t {a}s {a}none {b}s 0 0 0 0"));
        Assert.Equal("{a}s 2-0 a 2", Send(client, "XREAD STREAMS {b}s {a}s $ +"));
        Assert.Equal("{b}s 3-0 b 3 {a}s 1-0 a 1", Send(client, "XREADGROUP GROUP g c COUNT 1 STREAMS {b}s {a}s > >"));
        Assert.EndsWith("QUEUED 1 5-0 {a}s 2-0 a 2 5-0 a 5 {a}s 5-0 a 5", Send(client,
            "MULTI | XACK {b}s g 3 | XADD {a}s 5 a 5 | XREADGROUP GROUP g c NOACK BLOCK 0 STREAMS {b}s {a}s > > | XREAD BLOCK 0 STREAMS {b}s {a}s 3 2 | EXEC"));
        Assert.Equal("{b}s  {a}s 1-0 a 1", Send(client, "XREADGROUP GROUP g c BLOCK 0 STREAMS {b}s {a}s 0 0"));
        Assert.All(World.DataHosts, node => Assert.Equal("", Info(node, "commandstats", "cmdstat_dump")));
    }

    [Theory]
    [InlineData("{b}s {a}none > >", "NOGROUP No such key '{a}none'")]
    [InlineData("{a}s {b}text {a}none > > >", "WRONGTYPE")]
    [InlineData("{b}s {a}s > bad", "ERR Invalid stream ID")]
    [InlineData("{b}s {a}s > > >", "ERR Unbalanced")]
    public void An_error_of_one_stream_comes_before_any_delivery(string streams, string error)
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Send(client, Groups + " | XADD {b}s 1 b 1 | XADD {a}s 2 a 2 | SET {b}text 1");
        Assert.StartsWith(error, Ask(client, Parse($"XREADGROUP GROUP g c BLOCK 0 STREAMS {streams}")[0]));
        Assert.Equal("{b}s 1-0 b 1 {a}s 2-0 a 2", Send(client, GroupRead));
    }

    [Fact]
    public void A_transaction_reads_by_the_groups_that_it_has_made_or_removed()
    {
        StartWithPatientRouter(TwoShards);
        var client = Connect(Router);
        Assert.EndsWith("OK OK 1-0 {a}s 1-0 a 1", Send(client, $"MULTI | {Groups} | XADD {{a}}s 1 a 1 | {GroupRead} | EXEC"));
        Send(client, $"MULTI | XADD {{b}}s 2 b 2 | XGROUP DESTROY {{a}}s g | {GroupRead}");
        string? error = null;
        client.Call(["EXEC"], PatienceMs, reply => error = reply![2].Text);
        Await("the reply", () => error is not null);
        Assert.StartsWith("NOGROUP No such key '{a}s'", error);
        Assert.Equal("{b}s 2-0 b 2", Send(client, "XREADGROUP GROUP g c STREAMS {b}s >"));
    }

    [Fact]
    public void An_entry_wakes_all_readers_and_one_consumer()
    {
        StartWithPatientRouter(TwoShards);
        Send(Connect(Router), Groups + " | XADD {a}s 1 a 1 | XGROUP SETID {a}s g $");
        Block("XREAD BLOCK 0 STREAMS {b}s {a}s $ $", "XREAD BLOCK 0 STREAMS {a}s {b}s $ 0", GroupRead, GroupRead);
        Assert.Equal("2-0", Ask(Router, "XADD", "{a}s", "2", "a", "2"));
        World.Run(100);
        Assert.Equal(Enumerable.Repeat("{a}s 2-0 a 2", 3), _answers);
        Assert.Equal("1", Ask(Router, "XGROUP", "DESTROY", "{a}s", "g"));
        World.Run(100);
        Assert.Equal("NOGROUP", _answers[^1]);
        Assert.True(Call(Router, "XREAD", "BLOCK", "300", "STREAMS", "{b}s", "{a}s", "$", "$").IsNull);
    }

    [Fact]
    public void A_waiting_consumer_claims_an_entry_that_becomes_idle()
    {
        StartWithPatientRouter(TwoShards);
        Send(Connect(Router), Groups + " | XADD {a}s 1 a 1 | XREADGROUP GROUP g other STREAMS {a}s >");
        Block("XREADGROUP GROUP g c CLAIM 2000 BLOCK 0 STREAMS {b}s {a}s > >");
        World.Run(800);
        Assert.StartsWith("{a}s 1-0 a 1", Assert.Single(_answers));
    }

    [Theory]
    [InlineData("shard1")]
    [InlineData("shard2")]
    public void A_reader_of_new_entries_misses_none_that_arrives_during_a_failover(string shard)
    {
        StartWithPatientRouter(TwoShards);
        Send(Connect(Router), "XADD {b}s 1 b 1 | XADD {a}s 1 a 1");
        Block("XREAD BLOCK 0 STREAMS {b}s {a}s $ $");
        var (survivor, key) = shard == "shard1" ? (MasterOf("shard2"), "{a}s") : (MasterOf("shard1"), "{b}s");
        Kill(MasterOf(shard));
        Assert.Equal("2-0", Ask(survivor, "XADD", key, "2", "x", "2"));
        Await("the entry", () => _answers.Count > 0);
        Assert.Equal([$"{key} 2-0 x 2"], _answers);
    }

    [Fact]
    public void Consumers_get_each_entry_once_while_masters_die()
    {
        StartWithPatientRouter(TwoShards);
        Send(Connect(Router), Groups);
        var (added, isStopped) = (new List<string>(), false);
        Consume(Connect(Router), "{b}s {a}s");
        Consume(Connect(Router), "{a}s {b}s");
        Produce(Connect(Router));
        foreach (var shard in (string[])["shard1", "shard2", "shard2", "shard1"])
        {
            var (master, count) = (MasterOf(shard), _answers.Count);
            Kill(master);
            Await("more entries", () => _answers.Count >= count + 20);
            Rejoin(master);
        }

        isStopped = true;
        World.Run(2_000);
        Assert.Equal(added.Order(), _answers.Order());

        void Produce(SimulatedRespClient client) =>
            client.Call(["XADD", added.Count % 2 == 0 ? "{a}s" : "{b}s", $"{added.Count + 1}", "f", "v"], PatienceMs, id =>
            {
                added.Add(id?.Text ?? NoAnswer);
                World.Queue.AfterMs(15, () => (isStopped ? null : client)?.Call(["PING"], PatienceMs, _ => Produce(client)));
            });

        // With NOACK, an entry whose reply is lost is gone.
        void Consume(SimulatedRespClient client, string keys) =>
            client.Call(Parse($"XREADGROUP GROUP g c COUNT 1 NOACK BLOCK 0 STREAMS {keys} > >")[0], PatienceMs, reply =>
            {
                _answers.AddRange(reply is { IsError: false } ? reply.Items.Select(stream => stream[1][0][0].Text) : [reply?.Text ?? NoAnswer]);
                if (reply is { IsError: false })
                {
                    Consume(client, keys);
                }
            });
    }

    /// <summary>Sends each request on a connection of its own, and checks that they all wait.</summary>
    private void Block(params string[] requests)
    {
        Array.ForEach(requests, request => Connect(Router).Send(Parse(request), PatienceMs, (replies, _) => _answers.Add(Show(replies))));
        World.Run(1_500);
        Assert.Empty(_answers);
    }
}
