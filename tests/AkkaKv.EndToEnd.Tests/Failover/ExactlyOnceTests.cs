using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Clients of running members get no error, no disconnect and no second execution when masters are killed. MASTER_KILLS says how many.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class ExactlyOnceTests(ITestOutputHelper output)
{
    /// <summary>Hash tags whose slots are in the first, the second and the last quarter of all slots.</summary>
    private static readonly string[] Tags = ["b", "c", "a"];

    [LinuxFact]
    public Task Kills_of_the_master_are_hidden() => KillUnderLoadAsync(shards: 1);

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public Task Kills_of_the_source_and_the_target_are_hidden_while_the_slots_of_the_keys_move() => KillUnderLoadAsync(shards: 2);

    private async Task KillUnderLoadAsync(int shards)
    {
        using StartedCluster cluster = await StartedCluster.StartAsync(members: 3 * shards);
        MasterKiller killer = await MasterKiller.CreateAsync(cluster);
        using var balancer = new LoadBalancer(killer.Survivors, cluster.LoginRequest);
        CheckedWriteLoad[] loads = [.. Tags.Select((tag, index) => new CheckedWriteLoad(balancer.Port, tag, Tags[(index + 1) % Tags.Length]))];
        try
        {
            await Task.WhenAll(loads.Select(load => load.AwaitProgressAsync()));
            using SlotRotation? rotation = shards > 1 ? new(cluster, [.. Tags.Select(tag => KeySlot.Of(Encoding.ASCII.GetBytes(tag)))]) : null;
            for (int kill = 0; kill < MasterKiller.Kills; kill++)
            {
                // The moves go on while a restarted member catches up, so the kills hit them at different stages.
                await Task.WhenAll(Enumerable.Range(0, shards).Select(killer.PrepareAsync));
                SlotRotation.Move? move = rotation is null ? null : await rotation.AwaitMoveAsync();
                await killer.KillAsync((kill % 2 == 0 ? move?.Source : move?.Target) ?? 0);
                await Task.WhenAll(loads.Select(load => load.AwaitProgressAsync()));
            }

            await (rotation?.StopAsync() ?? Task.CompletedTask);
            await Task.WhenAll(loads.Select(load => load.StopAsync()));
            output.WriteLine($"{MasterKiller.Kills} kills, {rotation?.Finished ?? 0} finished moves, {loads.Sum(load => load.Rounds)} pipelines");
        }
        finally
        {
            Array.ForEach(loads, load => load.Dispose());
        }
    }
}
