using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>Counts the round trips that 24 MB take on a network with a long delay.</summary>
public sealed class DistantTransferTests(ITestOutputHelper output) : RestoreJobTestBase(output)
{
    private const int RoundTripMs = 100;
    private const int Keys = 400;

    private static readonly NetworkConditions Distant = new(RoundTripMs * 500, RoundTripMs * 500, 0, 0, 0, 8 << 20);

    [Fact]
    public void A_backup_and_a_restore_take_few_more_round_trips_than_without_data()
    {
        Start(SingleServer with { Weather = Distant });
        var (first, second) = (StartAnother(World.Options), StartAnother(World.Options));
        Do(World, "SET key value");
        var (backup, restore) = (RoundTrips(() => Create()), RoundTrips(() => Restore(first, new())));
        Fill(Node(1));

        Assert.InRange(RoundTrips(() => Create()) - backup, -2, 8);
        Assert.InRange(RoundTrips(() => Restore(second, new())) - restore, -2, 12);
    }

    [Fact]
    public void A_full_resynchronisation_takes_few_round_trips()
    {
        Start(SingleServer with { NodesPerShard = 2, Weather = Distant });
        Kill(Node(2));
        Fill(Node(1));
        Restart(Node(2));

        Assert.InRange(RoundTrips(() => AwaitReply($"{Keys}", Node(2), "DBSIZE")), 0, 20);
    }

    [Fact]
    public void A_slot_move_takes_few_round_trips_although_many_writes_are_always_on_their_way()
    {
        Start(Sharded(2) with { Weather = Distant, DownAfterMs = 2_000 });
        var (source, target, isOver) = (Node(1), Node(4), false);
        var (link, targetId) = (Connect(source), Ask(target, "CLUSTER", "MYID"));
        Fill(source);
        Write();

        Assert.Equal("OK", Ask(source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "866", "866", "NODE", targetId));
        Assert.InRange(RoundTrips(() => Await("the end of the move", () => isOver, timeoutMs: 10_000)), 0, 40);

        void Write()
        {
            link.Send([.. Enumerable.Repeat<string[]>(["INCR", "hello"], 100)], PatienceMs,
                (replies, _) => isOver |= replies[0]?.Text.StartsWith("MOVED", StringComparison.Ordinal) == true);
            World.Queue.AfterMs(10, Write);
        }
    }

    private long RoundTrips(Action transfer)
    {
        var begunMs = World.Queue.NowMs;
        transfer();
        var count = (World.Queue.NowMs - begunMs) / RoundTripMs;
        World.Trace.Note("transfer", $"took {count} round trips");
        return count;
    }

    private void Fill(SimulatedHost master)
    {
        var noise = new byte[45_000];
        new Random(1).NextBytes(noise);
        var value = Convert.ToBase64String(noise);
        foreach (var keys in Enumerable.Range(0, Keys).Chunk(50))
        {
            AwaitReply("OK", master, ["MSET", .. keys.SelectMany(key => (string[])[$"{{hello}}{key}", value])]);
        }
    }
}
