using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>
/// Kills masters, and starts them again, as a process supervisor would. A member's clients lose their connections with it, so each shard has one victim, which
/// gets no clients and is made the master before each kill.
/// </summary>
internal sealed class MasterKiller(StartedCluster cluster, ClusterMember[] victims)
{
    /// <summary>How many masters a test kills.</summary>
    public static int Kills { get; } = DifferentialTestHelpers.Setting("MASTER_KILLS", 2);

    /// <summary>The members that are never killed.</summary>
    public ClusterMember[] Survivors => [.. cluster.Members.Except(victims)];

    /// <summary>Chooses the present masters as the victims.</summary>
    public static async Task<MasterKiller> CreateAsync(StartedCluster cluster) =>
        new(cluster, await Task.WhenAll((await cluster.StatusAsync()).Shards.Select((_, shard) => cluster.MasterAsync(shard))));

    /// <summary>Waits until a shard's victim is its master and the shard can lose it, and returns the victim.</summary>
    public async Task<ClusterMember> PrepareAsync(int shard = 0)
    {
        await cluster.AwaitHealthyAsync();
        await cluster.PromoteAsync(victims[shard]);
        await cluster.AwaitHealthyAsync();
        return victims[shard];
    }

    /// <summary>Sends SIGKILL before it returns its task, waits for the failover, and starts the member again.</summary>
    public async Task KillAsync(int shard = 0)
    {
        await victims[shard].KillAsync();
        await cluster.MasterAsync(shard);
        await victims[shard].RestartAsync();
    }
}
