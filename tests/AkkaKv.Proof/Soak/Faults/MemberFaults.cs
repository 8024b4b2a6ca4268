using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.Proof.Soak.Faults;

/// <summary>Random faults of whole members, one at a time. The cluster must become healthy by itself after each.</summary>
internal sealed class MemberFaults(StartedCluster cluster, SoakEventLog timeline, Random random)
{
    /// <summary>Several times the sentinels' patience, so that some faults end before a failover and most after it.</summary>
    private const int PauseMaxMs = 4_000;

    /// <summary>The number of faults so far.</summary>
    public int Count { get; private set; }

    /// <summary>How many of them have changed a master.</summary>
    public int Failovers { get; private set; }

    /// <summary>Lets the clients work for a while, causes a fault, and waits for the recovery.</summary>
    /// <exception cref="TimeoutException">The cluster does not recover.</exception>
    public async Task CauseOneAsync()
    {
        await PauseAsync();
        int shard = random.Next(cluster.Members.Count / 3);
        ClusterMember master = await cluster.MasterAsync(shard);
        ClusterMember victim = random.Next(2) == 0 ? master : cluster.Members[random.Next(cluster.Members.Count)];
        (string Name, Func<ClusterMember, Task> Cause)[] faults = [("kill", KillAsync), ("restart", member => member.RestartAsync()), ("freeze", FreezeAsync)];
        var fault = faults[random.Next(faults.Length)];

        timeline.Note($"{fault.Name} {victim}{(victim == master ? ", a master" : "")}");
        Count++;
        await fault.Cause(victim);
        await cluster.AwaitHealthyAsync();
        Failovers += await cluster.MasterAsync(shard) == master ? 0 : 1;
        timeline.Note("healthy");
    }

    private async Task KillAsync(ClusterMember member)
    {
        await member.KillAsync();
        await PauseAsync();
        await member.RestartAsync();
    }

    private async Task FreezeAsync(ClusterMember member)
    {
        member.Freeze();
        await PauseAsync();
        member.Resume();
    }

    private Task PauseAsync() => Task.Delay(random.Next(PauseMaxMs));
}
