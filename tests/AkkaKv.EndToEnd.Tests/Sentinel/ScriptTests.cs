using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>Sentinel notification and reconfiguration scripts as real processes: their arguments, and their reported state while they run.</summary>
public sealed class ScriptTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [RequiresProgram("redis-server", "redis-sentinel", "sh")]
    public async Task Both_scripts_are_run_with_redis_arguments_when_the_master_changes()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        var log = Path.Combine(_directory.FullName, "log");
        var notify = Script("notify.sh", $"echo \"notify $# $1 $2\" >> '{log}'");
        var reconfig = Script("reconfig.sh", $"echo \"reconfig $# $*\" >> '{log}'");
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: false, count: 2);
        await using var group = await SentinelGroup.StartAsync(
            servers.MasterPort, replicas: 1, ours: 1, redis: 0, quorum: 1,
            masterSettings: $"notification-script = \"{notify}\", client-reconfig-script = \"{reconfig}\"");
        Assert.Equal(notify, await FieldAsync(group.OurPorts[0], "notification-script"));
        servers.Process(servers.MasterPort).Kill();
        var master = await group.AgreedMasterAsync(servers.MasterPort);
        string[] expected =
        [
            $"notify 2 +sdown master mymaster 127.0.0.1 {servers.MasterPort}",
            $"notify 2 +switch-master mymaster 127.0.0.1 {servers.MasterPort} 127.0.0.1 {master}",
            $"reconfig 7 mymaster leader start 127.0.0.1 {servers.MasterPort} 127.0.0.1 {master}",
        ];
        await Eventually.TrueAsync("the scripts' log", async () => !expected.Except(await File.ReadAllLinesAsync(log)).Any());
        Assert.Single(await File.ReadAllLinesAsync(log), line => line.StartsWith("reconfig", StringComparison.Ordinal));
        await Eventually.TrueAsync(
            "no script is left", async () => (await RespConnection.OnceAsync(group.OurPorts[0], "SENTINEL", "pending-scripts")).Items.Count == 0);
    }

    [RequiresProgram("redis-server", "redis-sentinel", "sh")]
    public async Task A_script_that_runs_is_shown_and_one_that_fails_with_1_waits_to_be_run_again()
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        var gate = Path.Combine(_directory.FullName, "gate");
        var script = Script("slow.sh", $"while [ ! -e '{gate}' ]; do sleep 0.05; done; exit 1");
        using var servers = await MonitoredMasterAndReplicas.StartAsync(areOurs: false, count: 1);
        await using var group = await SentinelGroup.StartAsync(
            servers.MasterPort, replicas: 0, ours: 1, redis: 0, quorum: 1, masterSettings: $"notification-script = \"{script}\"");
        var port = group.OurPorts[0];
        // The sentinel has already started the notification script, for the +monitor event that it publishes at startup.
        var running = await PendingAsync(port, "running");
        Assert.Equal(script, running["argv"][0].Text);
        Assert.Equal("+monitor", running["argv"][1].Text);
        Assert.NotEqual("0", running["pid"].Text);
        Assert.Equal("1", await RespConnection.InfoAsync(port, "sentinel", "sentinel_running_scripts"));
        Assert.Equal("OK", (await RespConnection.OnceAsync(port, "SENTINEL", "debug", "script-retry-delay", "5000")).Text);
        await File.WriteAllTextAsync(gate, "");
        var waiting = await PendingAsync(port, "scheduled");
        Assert.InRange(int.Parse(waiting["run-delay"].Text, null), 0, 5000);
        Assert.Equal("1", waiting["retry-num"].Text);
    }

    private static async Task<Dictionary<string, RespValue>> PendingAsync(int port, string flags) =>
        await Eventually.ResultAsync($"a {flags} script", async () =>
    {
        var jobs = (await RespConnection.OnceAsync(port, "SENTINEL", "pending-scripts")).Items;
        return jobs.Select(job => job.Items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1])).FirstOrDefault(job => job["flags"].Text == flags);
    });

    private static async Task<string> FieldAsync(int port, string name) =>
        (await RespConnection.OnceAsync(port, "SENTINEL", "master", "mymaster")).Items.Chunk(2).Single(pair => pair[0].Text == name)[1].Text;

    private string Script(string name, string body)
    {
        var path = _directory.Write(name, $"#!/bin/sh\n{body}\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        return path;
    }
}
