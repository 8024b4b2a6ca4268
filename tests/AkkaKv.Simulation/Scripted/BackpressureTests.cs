using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Writers wait for the replicas that the majority needs, and for no others.</summary>
public sealed class BackpressureTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private readonly List<string> _replies = [];

    [Theory]
    [InlineData(60, 100_000)]
    [InlineData(1, 6_000_000)]
    public void A_burst_beyond_the_replicas_limit_does_not_cost_the_majority(int clients, int bytes)
    {
        StartWithSmallLimit();
        var (master, syncs) = (Master, Info(Master, "stats", "sync_full"));
        Pause(Replicas[0]);

        Write(clients, bytes);
        World.Run(500);

        Assert.Equal(Enumerable.Repeat("OK", clients), _replies);
        Assert.Equal(syncs, Info(master, "stats", "sync_full"));
    }

    [Fact]
    public void Writers_wait_for_a_silent_majority_until_the_reply_timeout_and_are_then_refused()
    {
        StartWithSmallLimit();
        var (master, replicas) = (Master, Replicas);
        Pause(replicas);

        Write(clients: 20, bytes: 100_000);
        World.Run(2_000);
        Assert.Equal("14", Info(master, "clients", "blocked_clients"));
        Assert.Equal("PONG", Ask(master, "PING"));
        World.Run(9_000);
        Assert.Equal(14, _replies.Count(reply => reply.StartsWith("NOREPLICAS", StringComparison.Ordinal)));

        Resume(replicas);
        AwaitReply("OK", master, "SET", "other", "value");
        Assert.Equal("7", Ask(master, "DBSIZE"));
    }

    private void StartWithSmallLimit() =>
        Start(new() { AppendFsync = null, Routers = 0, DataTuning = ["gateway.output-buffer-limit.replica.hard=2mb", "replication.backlog-size=1mb"] });

    private void Write(int clients, int bytes)
    {
        var (master, value) = (Master, new string('v', bytes));
        for (var client = 0; client < clients; client++)
        {
            Connect(master).Call(["SET", $"{client}", value], PatienceMs, reply => _replies.Add(reply?.Text ?? NoAnswer));
        }
    }
}
