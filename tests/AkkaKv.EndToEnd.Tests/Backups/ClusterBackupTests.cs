using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>The manual's commands for the backup of a cluster.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class ClusterBackupTests
{
    [LinuxFact]
    public async Task A_backup_under_writes_at_all_members_disturbs_none_and_restores_the_earlier_writes()
    {
        using var archive = new TestDirectory();
        using var cluster = await StartedCluster.StartAsync();
        using var balancer = new LoadBalancer(cluster);
        AppendingClient[] clients = [.. Enumerable.Range(0, 6).Select(number => new AppendingClient(balancer.Port, $"client-{number}"))];
        await Task.WhenAll(clients.Select(client => client.ProgressAsync()));

        var time = DateTimeOffset.UtcNow;
        await BackupCommandRunner.RunAsync(0, ["backup", "create", archive.FullName, .. cluster.Members[1].ToolOptions("--from")]);
        await Task.WhenAll(clients.Select(client => client.StopAsync()));
        var flushTime = DateTimeOffset.UtcNow;
        Assert.Equal("OK", (await cluster.Members[0].CallAsync("FLUSHALL")).Text);
        await BackupCommandRunner.RunAsync(0, ["restore", archive.FullName, .. cluster.Members[2].ToolOptions("--to")]);

        await Task.WhenAll(clients.Select(client => client.AssertRestoredAsync(balancer.Port, time, isOrdered: true)));
        Assert.Empty(balancer.Incidents);

        // The members take no snapshots. What one has kept at the flush also has the writes after the backup.
        Assert.Equal("", (await cluster.Members[0].CallAsync("CONFIG", "GET", "save"))[1].Text);
        var kept = Path.Combine(cluster.Members[1].DataFolder, "before-flush-appendonly.aof");
        await BackupCommandRunner.RunAsync(0, ["restore", kept, "--replace", .. cluster.Members[2].ToolOptions("--to")]);
        await Task.WhenAll(clients.Select(client => client.AssertRestoredAsync(balancer.Port, flushTime, isOrdered: true)));
    }
}
