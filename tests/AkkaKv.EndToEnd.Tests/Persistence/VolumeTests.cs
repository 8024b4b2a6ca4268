using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>What real file systems report, where the simulated disk can only assume it.</summary>
public sealed class VolumeTests
{
    [LoopDeviceFact]
    public async Task The_mount_id_changes_with_each_mount_of_a_volume_but_not_with_a_bind_mount()
    {
        using var directory = new TestDirectory();
        var image = directory.Write("image", "");
        var volume = Directory.CreateDirectory(Path.Combine(directory.FullName, "volume")).FullName;
        var bound = Directory.CreateDirectory(Path.Combine(directory.FullName, "bound")).FullName;
        await RunAsync("mkfs.ext4", "-q", image, "16M");
        HashSet<string> ids = [""];
        for (var round = 0; round < 2; round++)
        {
            await RunAsync("mount", "-o", "loop", image, volume);
            try
            {
                await RunAsync("mount", "--bind", volume, bound);
                Assert.True(ids.Add(SystemDisk.Instance.GetMountId(volume)));
                Assert.Equal(SystemDisk.Instance.GetMountId(volume), SystemDisk.Instance.GetMountId(bound));
            }
            finally
            {
                await TestProcess.RunAsync("umount", bound, volume);
            }
        }
    }

    [RequiresProgram("prlimit")]
    public async Task A_limit_on_the_size_of_files_refuses_writes_until_it_is_lifted()
    {
        // With W^X the runtime keeps its code in a file, which the limit would hit too.
        using var node = await DataNode.StartAsync(
            new Dictionary<string, string> { ["DOTNET_EnableWriteXorExecute"] = "0" },
            "akkakv.persistence.appendonly=on", "akkakv.persistence.rdbcompression=off");
        var value = new string('x', 500_000);
        Assert.Equal("OK", (await node.CallAsync("SET", "key", value)).Text);
        await RunAsync("prlimit", $"--pid={node.Process.Id}", "--fsize=100000:");

        await Eventually.TrueAsync("the refusal", async () =>
            (await node.CallAsync("SET", "other", "value")).Text == "MISCONF Errors writing to the AOF file: File too large");
        Assert.True((await node.CallAsync("SAVE")).IsError);
        Assert.Equal(value, (await node.CallAsync("GET", "key")).Text);

        await RunAsync("prlimit", $"--pid={node.Process.Id}", "--fsize=unlimited:");
        Assert.Equal("OK", (await node.CallAsync("SAVE")).Text);
        await Eventually.TrueAsync("writes", async () => (await node.CallAsync("SET", "other", "value")).Text == "OK");
    }

    [FailingDiskFact]
    public async Task A_master_does_not_hand_over_to_a_replica_whose_disk_has_stalled()
    {
        using var disk = await FailingDisk.CreateAsync();
        using var master = await DataNode.StartAsync();
        using var replica = await DataNode.StartAsync(disk.Environment, $"akkakv.replication.replicaof=127.0.0.1:{master.Port}");
        await Eventually.TrueAsync("the link", async () => await RespConnection.InfoAsync(replica.Port, "replication", "master_link_status") == "up");
        Assert.Equal("OK", (await replica.CallAsync("CONFIG", "SET", "appendonly", "yes")).Text);
        await Eventually.TrueAsync("the append-only file", async () => (await replica.CallAsync("INFO", "persistence")).Text is var info
            && info.Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal) && info.Contains("aof_rewrite_scheduled:0", StringComparison.Ordinal));
        disk.Fail("stall", "*.incr.aof");
        using var client = await master.ConnectAsync();
        await Eventually.TrueAsync("the stall", async () => (await client.CallAsync("INCR", "counter")).Integer > 0
            && await RespConnection.InfoAsync(replica.Port, "replication", "slave_cannot_write") == "1");

        await client.CallAsync("INCR", "counter");
        Assert.Equal(1, (await client.CallAsync("WAIT", "1", "0")).Integer);

        Assert.Contains("cannot write to its disk", (await client.CallAsync("FAILOVER")).Text);
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        var (exitCode, output) = await TestProcess.RunAsync(program, arguments);
        Assert.True(exitCode == 0, output);
    }

    private sealed class LoopDeviceFactAttribute : FactAttribute
    {
        public LoopDeviceFactAttribute() => Skip = TinyInMemoryFileSystem.IsPossible && File.Exists("/dev/loop-control")
            ? InstalledPrograms.WhyMissing("mkfs.ext4")
            : "this user may not mount a loop device";
    }
}
