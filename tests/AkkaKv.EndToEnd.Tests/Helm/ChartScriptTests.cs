using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Helm;

/// <summary>
/// Tests the shell scripts of the Helm chart's pods, with stubs for the programs that they call. Each sentinel is simulated by a file that holds its
/// awaits-restore value.
/// </summary>
public sealed class ChartScriptTests : IDisposable
{
    private const string RedisCli = """
        #!/bin/sh
        while [ "$1" != -h ]; do shift; done
        case $* in
            *'cluster info') printf 'cluster_slots_ok:16384\r\ncluster_size:2\r\n' ;;
            *'config get'*) echo awaits-restore; cat "/tmp/$2" ;;
            *'config set'*) printf no >"/tmp/$2"; echo OK ;;
        esac
        """;

    private const string Server = """
        #!/bin/sh
        echo "akkakv $1 in zone ${AKKAKV_ZONE-}."
        exit ${EXIT_CODE-0}
        """;

    private readonly TestDirectory _root = new();

    public ChartScriptTests()
    {
        foreach (var script in Directory.GetFiles(Path.Combine(RenderedHelmChart.Folder, "files/scripts")))
        {
            Install(Path.GetFileName(script), File.ReadAllText(script));
        }

        Install("redis-cli", RedisCli);
        Install("akkakv", Server);
        RenderedHelmChart.Write(_root, "chart/zones", "node1 listed\n");
        RenderedHelmChart.Write(_root, "secrets/internal/password", "internal");
        RenderedHelmChart.Write(_root, "secrets/clients/default/password", "for clients");
        Directory.CreateDirectory(Path.Combine(_root.FullName, "data"));
    }

    public void Dispose() => _root.Dispose();

    [RequiresProgramTheory("sh", "timeout")]
    [InlineData("yes yes yes", 0, true, "no no no")]
    [InlineData("yes yes yes", 5, true, "yes yes yes")]
    [InlineData("no no no", 0, false, "no no no")]
    [InlineData("yes no yes", 0, false, "no no no")]
    public async Task Only_a_cluster_that_has_never_served_is_restored_and_a_failure_leaves_it_closed(string before, int exitCode, bool restores, string after)
    {
        SetSentinels(before);

        using var job = Start($"EXIT_CODE={exitCode} restore s0 node 2 archive");

        Assert.Equal(exitCode, await job.EndAsync());
        Assert.Equal(restores, job.Output.Contains("akkakv restore", StringComparison.Ordinal));
        Assert.Equal(after, $"{Read("tmp/s0")} {Read("tmp/s1")} {Read("tmp/s2")}");
    }

    [RequiresProgramTheory("sh", "timeout")]
    [InlineData("yes yes", 2, "Waiting for the sentinels")]
    [InlineData("yes yes yes", 3, "Waiting for the shards")]
    public async Task A_restore_waits_for_every_sentinel_and_shard(string sentinels, int shards, string line)
    {
        SetSentinels(sentinels);

        using var job = Start($"restore s0 node {shards} archive");

        await job.LineAsync(line);
    }

    [RequiresProgram("sh", "timeout")]
    public async Task A_data_node_gets_the_password_of_clients_only_after_the_restore()
    {
        SetSentinels("yes yes yes");
        using var node = Start("start data");
        string locked;
        try
        {
            await node.LineAsync("Waiting for the restore");
            locked = Read("tmp/clients/default/password");
        }
        finally
        {
            SetSentinels("no");
            await node.LineAsync("Clients may log in");
        }

        Assert.Equal(("internal", "for clients"), (locked, Read("tmp/clients/default/password")));
    }

    [RequiresProgram("sh", "timeout")]
    public async Task The_zone_comes_from_the_label_then_the_list_then_the_last_zone_then_the_node_name()
    {
        foreach (var (pod,
            zone) in new[] { ("POD_NODE=node2", "node2"), ("POD_ZONE=label", "label"), ("POD_NODE=node1", "listed"), ("POD_NODE=node2", "listed") })
        {
            using var node = Start($"{pod} start sentinel");

            await node.EndAsync();
            Assert.Equal($"akkakv node in zone {zone}.", node.Output);
        }
    }

    private TestProcess Start(string command) => TestProcess.Start(
        "env", [$"PATH={_root.FullName}/chart:{Environment.GetEnvironmentVariable("PATH")}", "SENTINELS=s0 s1 s2", "POD_ZONE=", "POD_NODE=node1",
            .. command.Split(' ')]);

    private string Read(string path) => File.ReadAllText(Path.Combine(_root.FullName, path));

    private void SetSentinels(string values)
    {
        foreach (var (index, value) in values.Split(' ').Index())
        {
            RenderedHelmChart.Write(_root, $"tmp/s{index}", value);
        }
    }

    private void Install(string name, string script)
    {
        var path = RenderedHelmChart.Write(_root, $"chart/{name}", RenderedHelmChart.Relocate(script, _root));
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }
}
