using System.Collections;
using AkkaKv.Configuration;
using AkkaKv.Configuration.State;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Tests;

public sealed class StateDirectoryTests
{
    [Fact]
    public void A_state_file_that_a_process_finds_at_its_start_survives_a_power_cut()
    {
        for (var seed = 0UL; seed < 10; seed++)
        {
            var disk = new SimulatedDisk(new SimulationRandom(seed), () => DateTimeOffset.UnixEpoch);
            var settings = ConfigurationLoader.Load(disk.Mount(), [], ["akkakv.name=node", "akkakv.data-dir=/data"], new Hashtable()).Settings!;
            StateFile Votes() => new(disk.Mount(), settings.StateDirectory, "sentinel.json");
            var votes = Votes();
            votes.Write("old"u8);

            // Crash after four disk calls: create, write, fsync and rename. The directory's fsync does not follow.
            disk.CrashAfter(4, disk.Unmount);
            Assert.ThrowsAny<IOException>(() => votes.Write("new"u8));

            using var directory = StateDirectory.Open(MachineServices.Real with { Disk = disk.Mount() }, settings);
            disk.PowerCut();
            Assert.Equal("new"u8.ToArray(), Votes().Read());
        }
    }
}
