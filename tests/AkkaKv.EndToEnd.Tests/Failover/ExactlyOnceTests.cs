using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Slots;
using Xunit.Abstractions;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>A router's clients get no error, no disconnect and no second execution when real masters are killed. MASTER_KILLS says how many.</summary>
public sealed class ExactlyOnceTests(ITestOutputHelper output)
{
    /// <summary>Hash tags whose slots begin at the first, the second and the third of three shards.</summary>
    private static readonly string[] Tags = ["b", "c", "a"];

    [Fact]
    public async Task Kills_of_the_master_are_hidden()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(sentinels: 1, arguments: MasterKiller.PatientCluster);
        using var killer = new MasterKiller(cluster);
        using var load = new CheckedWriteLoad(cluster.RouterPort);
        await MasterKiller.AwaitRecordingAsync(cluster);
        for (int kill = 0; kill < MasterKiller.Kills; kill++)
        {
            await killer.KillAsync(await killer.AwaitVictimAsync(shard: 0));
            await load.AwaitProgressAsync();
        }

        await load.StopAsync();
        output.WriteLine($"{MasterKiller.Kills} kills, {load.Rounds} pipelines");
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Kills_of_the_source_and_the_target_are_hidden_while_the_slots_of_the_keys_move()
    {
        using LocalCluster cluster = await LocalCluster.StartWithOneSentinelAsync(Tags.Length, replicas: 2, MasterKiller.PatientCluster);
        using var killer = new MasterKiller(cluster);
        CheckedWriteLoad[] loads = [.. Tags.Select((tag, index) => new CheckedWriteLoad(cluster.RouterPort, tag, Tags[(index + 1) % Tags.Length]))];
        try
        {
            await MasterKiller.AwaitRecordingAsync(cluster);
            using var rotation = new SlotRotation(cluster, [.. Tags.Select(tag => KeySlot.Of(Encoding.ASCII.GetBytes(tag)))]);
            for (int kill = 0; kill < MasterKiller.Kills; kill++)
            {
                // The moves go on while a restarted node catches up, so the kills hit them at different stages.
                MasterKiller.Victim[] masters = await Task.WhenAll(Enumerable.Range(0, Tags.Length).Select(killer.AwaitVictimAsync));
                SlotRotation.Move move = await rotation.AwaitMoveAsync();
                await killer.KillAsync(masters[kill % 2 == 0 ? move.Source : move.Target]);
                await Task.WhenAll(loads.Select(load => load.AwaitProgressAsync()));
            }

            await rotation.StopAsync();
            await Task.WhenAll(loads.Select(load => load.StopAsync()));
            output.WriteLine($"{MasterKiller.Kills} kills, {rotation.Finished} finished moves, {loads.Sum(load => load.Rounds)} pipelines");
        }
        finally
        {
            Array.ForEach(loads, load => load.Dispose());
        }
    }
}
