using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Stores;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>A shard runs commands on keys of two of its slots. Then one of these slots moves, so its keys are replayed from another shard's log.</summary>
public sealed class MultiSlotCommandReplayTests(ITestOutputHelper output) : ClusterCopyTestBase(output)
{
    // The slots of these tags, 3300 and 7365, lie on one of two shards, and on two of three.
    private const string SourceTag = "b";
    private const string DestinationTag = "c";
    private const string Archive = "/archive";

    private int _round;

    [Theory]
    [InlineData(SourceTag)]
    [InlineData(DestinationTag)]
    public void A_restore_has_the_results_after_a_slot_has_left_and_after_it_has_returned(string movedTag)
    {
        StartBoth(Sharded(2), Sharded(3));
        RunStories("shard1");
        var progress = new JobProgress();
        Tool.Start((loop, stop) => BackupJob.FollowAsync(loop, AccessTo(World), new DirectoryArchiveStore(loop, Archive), new(), new(), progress, stop));
        AwaitPoint(progress);

        RunStories("shard1");
        Move(movedTag, "shard1", "shard2");
        RestoreAndCompare();

        Move(movedTag, "shard2", "shard1");
        RunStories("shard1");
        RestoreAndCompare();

        void RestoreAndCompare()
        {
            AwaitPoint(progress);
            Run((loop, stop) =>
                RestoreJob.FromArchiveAsync(loop, new DirectoryArchiveStore(loop, Archive), AccessTo(Target), new() { Replaces = true }, new(), stop));
            Assert.Equal(DataOf(World), DataOf(Target));
        }
    }

    [Theory]
    [InlineData(SourceTag, false)]
    [InlineData(DestinationTag, false)]
    [InlineData(SourceTag, true)]
    [InlineData(DestinationTag, true)]
    public void A_copy_has_the_results_when_the_commands_and_a_move_fall_between_two_of_its_points(string movedTag, bool otherFollows)
    {
        StartBoth(Sharded(2), Sharded(3));
        RunStories("shard1");
        var copy = Follow();
        RunStories("shard1");
        AwaitPoint(Progress);

        Stop(copy);
        RunStories("shard1");
        Move(movedTag, "shard1", "shard2");
        copy = Follow();
        AwaitPoint(Progress);

        if (otherFollows)
        {
            Stop(copy);
            Move(movedTag == SourceTag ? DestinationTag : SourceTag, "shard1", "shard2");
            RunStories("shard2");
            copy = Follow();
        }

        CutOver(copy);
        Assert.DoesNotContain(Tool.Log, line => line.Contains("all keys again", StringComparison.Ordinal));
    }

    /// <summary>Runs the commands as a router's client, whose requests may combine the slots of one shard.</summary>
    private void RunStories(string shard)
    {
        var link = Connect(MasterOf(shard));
        Assert.Equal("OK", Ask(link, "CLIENT", "ROUTED", "12345"));
        _round++;
        foreach (var line in Enumerable.Range(0, MultiKeyStories.Count).SelectMany(story => MultiKeyStories.Lines(story, SourceTag, DestinationTag, _round)))
        {
            Assert.DoesNotMatch($"^(ERR|CROSSSLOT|MOVED|TRYAGAIN|WRONGTYPE|{NoAnswer})", Ask(link, line.Split(' ')));
        }

        link.Close();
    }

    private void Move(string tag, string from, string to)
    {
        var (source, target, slot) = (MasterOf(from), MasterOf(to), $"{KeySlot.Of(Encoding.ASCII.GetBytes(tag))}");
        AwaitReply("OK", source, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", Ask(target, "CLUSTER", "MYID"));
        Await("the end of the move", () => Ask(source, "EXISTS", tag).StartsWith("MOVED", StringComparison.Ordinal) && Ask(target, "EXISTS", tag) == "0");
    }
}
