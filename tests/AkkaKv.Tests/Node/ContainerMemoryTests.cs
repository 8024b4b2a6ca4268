using System.Text;
using AkkaKv.Platform;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Tests.Node;

public sealed class ContainerMemoryTests
{
    private const string Version2 = "35 24 0:30 / /cg rw,nosuid shared:9 - cgroup2 cgroup2 rw,nsdelegate";
    private const string Version1 = "40 36 0:36 / /cg/memory rw,relatime - cgroup cgroup rw,memory";
    private const string Version1InDocker = "40 36 0:36 /docker/abc /cg/memory ro master:17 - cgroup cgroup rw,memory";

    [Theory]
    [InlineData(Version2, "0::/", "memory.max=4096")]
    [InlineData(Version2, "0::/pod/box", "pod/memory.max=4096 pod/box/memory.max=max other/memory.max=1")]
    [InlineData(Version2, "0::/pod/box", "pod/memory.max=8192 pod/box/memory.max=4096")]
    [InlineData(Version1InDocker, "5:cpu,cpuacct:/\n4:memory:/docker/abc", "memory/memory.limit_in_bytes=4096")]
    [InlineData(Version2 + "\n" + Version1, "4:memory:/box\n0::/", "memory/memory.limit_in_bytes=9223372036854771712 memory/box/memory.limit_in_bytes=4096")]
    public void The_lowest_limit_of_the_group_and_its_parents_counts(string mounts, string groups, string files) =>
        Assert.Equal(4096, Read(mounts, groups, files));

    [Theory]
    [InlineData(Version2, "0::/", "memory.max=max")]
    [InlineData(Version1, "4:memory:/", "memory/memory.limit_in_bytes=9223372036854771712")]
    [InlineData(Version1InDocker, "4:memory:/docker/abcd", "memory/memory.limit_in_bytes=4096")]
    [InlineData("", "", "memory.max=4096")]
    public void Without_a_limit_the_memory_of_the_machine_counts(string mounts, string groups, string files) =>
        Assert.Equal(SystemProcess.Instance.Identity.MachineMemoryBytes, Read(mounts, groups, files));

    private static long Read(string mounts, string groups, string files)
    {
        var disk = new SimulatedDisk(new SimulationRandom(1), () => DateTimeOffset.UnixEpoch).Mount();
        Write("/proc/self/mountinfo", mounts);
        Write("/proc/self/cgroup", groups);
        foreach (var file in files.Split(' ').Select(file => file.Split('=')))
        {
            Write($"/cg/{file[0]}", file[1]);
        }

        return ContainerMemory.ReadLimitBytes(disk);

        void Write(string path, string text)
        {
            disk.CreateDirectory(Path.GetDirectoryName(path)!);
            disk.WriteAllBytes(path, Encoding.UTF8.GetBytes(text + "\n"));
        }
    }
}
