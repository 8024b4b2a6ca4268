using System.Globalization;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Which requests share a round, and which wait. Keys with the tag <c>{b}</c> are on the first shard, and those with <c>{a}</c> on the last.</summary>
public sealed class SharedRoundTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const string Blind = "redis.call('INCR',KEYS[1]);return(redis.call('INCR',KEYS[2]))";
    private const string Dependent = "redis.call('SET',KEYS[2],(redis.call('GET',KEYS[2])or(0))+1);return(redis.call('INCR',KEYS[1]))";
    private const string Undeclared = "redis.call('INCR',KEYS[2]..'u');" + Blind;

    private static readonly ClusterOptions TwoShards = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2 };

    private bool _isStopped;

    [Fact]
    public void Scripts_with_different_keys_share_their_rounds()
    {
        StartWithPatientRouter(TwoShards);
        List<string>[] replies = [.. Enumerable.Range(0, 30).Select(key => Repeat($"EVAL {Blind} 2 {{b}}{key} {{a}}{key}"))];

        Await("ten calls of each client", () => replies.All(own => own.Count >= 10));

        var rounds = int.Parse(Info(MasterOf("shard1"), "replication", "cross_shard_rounds"), CultureInfo.InvariantCulture);
        Assert.InRange(rounds, 1, replies.Sum(own => own.Count) / 3);
    }

    [Theory]
    [InlineData("shard1")]
    [InlineData("shard2")]
    public void Scripts_of_any_length_run_once_on_shared_keys_while_a_master_dies(string shard)
    {
        const int Keys = 4;
        StartWithPatientRouter(TwoShards);
        string[] scripts = [Blind, Blind, Dependent, Dependent, Undeclared];
        var replies = Enumerable.Range(0, Keys).Select(key => scripts.Select(script => Repeat($"EVAL {script} 2 {{b}}{key} {{a}}{key}")).ToArray()).ToArray();
        Await("the first calls", () => replies.All(ofKey => ofKey.All(own => own.Count >= 3)));
        Kill(MasterOf(shard));
        Await("more calls", () => replies.All(ofKey => ofKey.All(own => own.Count >= 10)));
        _isStopped = true;
        World.Run(3_000);

        foreach (var (key, ofKey) in replies.Index())
        {
            string[] all = [.. ofKey.SelectMany(own => own)];
            Assert.Equal(Enumerable.Range(1, all.Length).Select(count => $"{count}").Order(), all.Order());
            Assert.Equal($"{all.Length} {all.Length}", Send(Connect(Router), $"MGET {{b}}{key} {{a}}{key}"));
        }
    }

    [Fact]
    public void A_round_that_waits_for_a_lock_holds_back_only_those_with_its_keys()
    {
        StartWithPatientRouter(TwoShards with { Shards = 3 });
        var (slow, other) = (MasterOf("shard2"), Connect(Router));
        Assert.Equal("OK QUEUED QUEUED 1 1", Send(other, Increment("{b}free", "{a}free")));
        Assert.Equal("OK", Send(other, "MSET {b}probe 1 {c}probe 1"));
        Pause(slow);
        string?[] replies = new string?[3];

        // The first holds {b}n. The second waits for that, and the third for the second, although it could have its own locks.
        string[] requests = [Increment("{b}n", "{c}n"), "MULTI | INCR {b}n | INCR {b}next | EXEC", Increment("{b}next", "{a}n")];
        foreach (var (index, request) in requests.Index())
        {
            Connect(Router).Send(Parse(request), PatienceMs, (answers, _) => replies[index] = Show(answers[^1..]));
            World.Run(50);
        }

        Assert.Equal("OK QUEUED QUEUED 2 2", Send(other, Increment("{b}free", "{a}free")));
        Assert.All(replies, Assert.Null);
        Resume(slow);
        Await("the waiting requests", () => !replies.Contains(null));
        Assert.Equal("1 1, 2 1, 2 1", string.Join(", ", replies));
    }

    private static string Increment(string one, string other) => $"MULTI | INCR {one} | INCR {other} | EXEC";

    /// <summary>Starts a client that keeps sending a request, and returns the list that gets its replies.</summary>
    private List<string> Repeat(string request)
    {
        List<string> replies = [];
        Next(Connect(Router));
        return replies;

        void Next(SimulatedRespClient client) => client.Send(Parse(request), PatienceMs, (answers, _) =>
        {
            replies.Add(Show(answers));
            if (!_isStopped)
            {
                Next(client);
            }
        });
    }
}
