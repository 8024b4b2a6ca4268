using AkkaKv.Backup.Restoring;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>A restore brings back a feed's stream as it was, and ends with one entry of its own, which no gap follows.</summary>
public sealed class ChangeFeedBackupTests(ITestOutputHelper output) : RestoreJobTestBase(output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_restore_is_one_entry_behind_those_of_the_backup(bool hasShards)
    {
        Start(hasShards ? Sharded(2) : SingleServer);
        AwaitReply("OK", EntryOf(World), "FEED", "ADD", "changes");
        Do(World, ["SET a 1", "SET b 1"]);
        World.Run(1_000);
        Create();
        Do(World, ["SET a 2", "SET b 2"]);
        World.Run(1_000);

        Restore(World, new RestoreOptions { Replaces = true });
        World.Run(1_000);
        Do(World, ["SET a 3", "SET b 3"]);
        World.Run(1_000);

        Assert.Equal(
            ["set", "set", "restore", "set", "set"], Call(EntryOf(World), "XRANGE", "changes", "-", "+").Items.Select(entry => entry[1].Field("event")));
    }
}
