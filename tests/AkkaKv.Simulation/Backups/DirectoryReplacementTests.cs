using System.Text;
using AkkaKv.Backup.Recovery;
using AkkaKv.Platform;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Backups;

[Trait("Suite", "Core")]
public sealed class DirectoryReplacementTests
{
    private static readonly string[] Replaced = ["akkakv.conf", "node/data", "password"];

    [Fact]
    public void A_loss_of_power_at_any_step_mixes_nothing_and_a_second_run_finishes()
    {
        var crashes = 0;
        for (var calls = 1; calls == crashes + 1; calls++)
        {
            var disk = new SimulatedDisk(new SimulationRandom((ulong)calls), () => DateTimeOffset.UnixEpoch);
            var mounted = disk.Mount();
            Write(mounted, "/d", "old", [.. Replaced, "own.pem"]);
            Write(mounted, Open(mounted).Draft, "new", [.. Replaced, "own.pem"]);
            Open(mounted).Commit();
            disk.CrashAfter(calls, () =>
            {
                crashes++;
                disk.PowerCut();
                throw new OperationCanceledException();
            });
            Record.Exception(Open(mounted).Finish);
            disk.Unmount();

            var again = Open(disk.Mount());
            var seen = Read(disk);
            Assert.True(!seen.TryGetValue("/d/akkakv.conf", out var age) || Replaced.All(name => seen.GetValueOrDefault($"/d/{name}") == age));
            if (again.IsUnfinished)
            {
                again.Finish();
            }

            var expected = Replaced.SelectMany(name => (string[])[$"/d/{name} new", $"/d/before-recovery/{name} old"]).Append("/d/own.pem old");
            Assert.Equal(expected.Order(), Read(disk).Select(file => $"{file.Key} {file.Value}").Order());
        }

        Assert.InRange(crashes, 15, 200);
    }

    private static DirectoryReplacement Open(IDisk disk) => new(disk, "/d", "akkakv.conf", name => name is "akkakv.conf" or "node" or "password");

    private static void Write(IDisk disk, string directory, string text, string[] names)
    {
        DurableFiles.CreateDirectory(disk, $"{directory}/node");
        Array.ForEach(names, name => DurableFiles.Write(disk, $"{directory}/{name}", Encoding.ASCII.GetBytes(text)));
    }

    private static Dictionary<string, string> Read(SimulatedDisk disk) =>
        disk.Snapshot().Files.ToDictionary(file => file.Path, file => Encoding.ASCII.GetString(file.Bytes));
}
