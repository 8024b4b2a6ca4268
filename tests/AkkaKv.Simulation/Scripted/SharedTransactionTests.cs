using System.Globalization;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The writes of a router's clients that reach the master together share transactions of its stream.</summary>
[Trait("Suite", "Core")]
public sealed class SharedTransactionTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const int ClientCount = 24;

    private static readonly string[] Increments = ["INCR counter", "EVAL return(redis.call('INCR',KEYS[1])) 1 counter", "MULTI | INCR counter | EXEC"];

    private readonly List<string> _replies = [];
    private SimulatedRespClient[] _clients = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Each_client_gets_its_own_lost_reply_from_a_replica_or_a_file(bool restartsAll)
    {
        StartWithClients(new() { AppendFsync = "always" });
        var (master, before) = (Master, CountRecords(Replicas[0]));
        Array.ForEach(LinksOf(master), end => end.Stall(durationUs: 1_000_000));
        SendIncrements();
        World.Run(200);
        Assert.Equal($"{ClientCount}", Ask(Replicas[0], "GET", "counter"));
        Assert.InRange(CountRecords(Replicas[0]) - before, 1, ClientCount - 4);

        CutRouterFrom([.. World.DataHosts]);
        BreakLinks(master);
        SimulatedHost[] killed = restartsAll ? [.. World.DataHosts] : [master];
        Kill(killed);
        Rejoin(killed);
        Assert.Empty(_replies);
        ReconnectRouter();
        AwaitEachCountOnce();
    }

    [Fact]
    public void No_reply_leaves_while_the_replicas_have_only_a_part_of_a_transaction()
    {
        StartWithClients(new() { Weather = NetworkConditions.Calm with { WindowBytes = 64 * 1024 } });
        var (master, replicas) = (Master, Replicas);
        World.Fabric.OpenEnds.Where(end => end.Host == master.Address && replicas.Any(replica => replica.Address == end.Peer.Host)).ToList()
            .ForEach(end => end.ExtraDelayUs = 20_000);

        // Each write makes the record, which ends its transaction, longer than the window. Every third client only reads.
        string[] write = ["EVAL", "return {redis.call('INCR', KEYS[1]), string.rep('x', 100000)}", "1", "counter"];
        List<long> counts = [];
        foreach (var (index, client) in _clients.Index())
        {
            var request = index % 3 == 2 ? ["GET", "counter"] : write;
            client.Call(request, PatienceMs, reply => counts.Add(Number((reply!.Items.Count > 0 ? reply[0] : reply).Text)));
        }

        for (var steps = 0; counts.Count < ClientCount; steps++)
        {
            Assert.InRange(steps, 0, 2_000);
            World.Run(5);
            Assert.InRange(counts.DefaultIfEmpty().Max(), 0, replicas.Max(replica => Number(Ask(replica, "GET", "counter"))));
        }
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private long CountRecords(SimulatedHost replica) => Number(Info(replica, "commandstats", "cmdstat_replconf").Split('=', ',')[1]);

    private void StartWithClients(ClusterOptions options)
    {
        StartWithPatientRouter(options);
        _clients = [.. Enumerable.Range(0, ClientCount).Select(_ => Connect(Router))];

        // A router waits for the reply to a client's first MULTI.
        Assert.All(_clients, client => Assert.Equal("OK QUEUED OK", Send(client, "MULTI | SET counter 0 | EXEC")));
        World.Run(1_000);
    }

    private void SendIncrements()
    {
        foreach (var (index, client) in _clients.Index())
        {
            client.Send(Parse(Increments[index % Increments.Length]), 2 * PatienceMs, (replies, _) => _replies.Add(Show([replies[^1]])));
        }
    }

    private void AwaitEachCountOnce()
    {
        Await("the replies", () => _replies.Count == ClientCount);
        Assert.Equal(Enumerable.Range(1, ClientCount).Select(count => (long)count), _replies.Select(Number).Order());
        Assert.Equal($"{ClientCount}", Ask(Router, "GET", "counter"));
    }
}
