using AkkaKv.Backup.Restoring;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>A backup has the protection from eviction, and a restore adds it to the target's before it writes a key.</summary>
public sealed class ProtectedKeysBackupTests(ITestOutputHelper output) : RestoreJobTestBase(output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_target_that_evicts_during_the_restore_keeps_the_protected_keys(bool hasShards)
    {
        Start(hasShards ? Sharded(2) : SingleServer);
        var target = StartAnother(
            Sharded(1) with { DataTuning = ["keyspace.max-memory=6M", "keyspace.eviction.policy=allkeys-random", "replication.backlog-size=2M"] });
        string[] jobs = [.. Enumerable.Range(0, 200).Select(number => $"job:{number}")];
        AwaitReply("OK", EntryOf(World), "EVICTION", "PROTECT", "PREFIX", "job:");
        AwaitReply("OK", EntryOf(target), "EVICTION", "PROTECT", "DB", "5");
        Do(World, [.. jobs.Select(key => $"SET {key} 1"), .. Enumerable.Range(0, 500).Select(number => $"SET page:{number} {new string('p', 10_000)}")]);
        Create();

        var report = Restore(target, new RestoreOptions());

        Assert.Contains("has evicted keys", Assert.Single(report.Warnings), StringComparison.Ordinal);
        Assert.Equal(jobs.Length, Call(EntryOf(target), ["EXISTS", .. jobs]).Integer);
        Assert.All(target.DataHosts, node => Assert.Equal("prefix job: db 5", Info(node, "memory", "maxmemory_protected")));
    }
}
