using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>Which files a node finds in its <c>data-dir</c>.</summary>
public sealed class DataDirectoryTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    private string DataDir => $"akkakv.data-dir={_directory.FullName}";

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_node_has_the_same_files_whatever_its_address()
    {
        var port = FreePorts.One();
        await WriteAndStopAsync("first", await DataNode.StartAtAsync(port, DataDir, "akkakv.gateway.announce-host=10.1.0.7"));
        using (var moved = await DataNode.StartAtAsync(port, DataDir, "akkakv.gateway.announce-host=10.1.0.9"))
        {
            Assert.Equal("first", (await moved.CallAsync("GET", "key")).Text);
            await moved.CallAsync("CONFIG", "SET", "maxclients", "77");
            Assert.Equal("OK", (await moved.CallAsync("CONFIG", "REWRITE")).Text);
            await StopAsync(moved);
        }

        using var named = await DataNode.StartAtAsync(port, DataDir, "akkakv.gateway.announce-host=some-host");
        Assert.Equal("first", (await named.CallAsync("GET", "key")).Text);
        Assert.Equal("77", (await named.CallAsync("CONFIG", "GET", "maxclients")).Items[1].Text);
    }

    [Fact]
    public async Task A_node_has_the_same_files_whatever_its_port()
    {
        await WriteAndStopAsync("first", await DataNode.StartAsync(DataDir));
        using var moved = await DataNode.StartAsync(DataDir);
        Assert.Equal("first", (await moved.CallAsync("GET", "key")).Text);
    }

    [Fact]
    public async Task Nodes_that_share_a_directory_have_their_own_files_in_whatever_order_they_start()
    {
        int[] ports = [FreePorts.One(), FreePorts.One(), FreePorts.One()];
        var nodes = new List<DataNode>();
        foreach (var port in ports)
        {
            nodes.Add(await DataNode.StartAtAsync(port, DataDir));
        }

        foreach (var node in nodes)
        {
            await WriteAndStopAsync($"{node.Port}", node);
        }

        foreach (var port in ports.Reverse())
        {
            using var again = await DataNode.StartAtAsync(port, DataDir);
            Assert.Equal($"{port}", (await again.CallAsync("GET", "key")).Text);
            await StopAsync(again);
        }

        // A node on a new port that shares the data directory must not load another node's files.
        using var other = await DataNode.StartAsync(DataDir);
        Assert.Equal(0, (await other.CallAsync("DBSIZE")).Integer);
        Assert.Contains($"127.0.0.1-{ports[0]}", await other.Process.LineAsync("has data of other nodes"));
    }

    [Fact]
    public async Task A_replica_does_not_take_the_files_of_its_stopped_master_in_a_shared_directory()
    {
        var port = FreePorts.One();
        await WriteAndStopAsync("first", await DataNode.StartAtAsync(port, DataDir));
        using var replica = await DataNode.StartAsync(DataDir, $"akkakv.replication.replicaof=127.0.0.1:{port}");
        using var master = await DataNode.StartAtAsync(port, DataDir);
        Assert.Equal("first", (await master.CallAsync("GET", "key")).Text);
        await Eventually.TrueAsync("the replica", async () => (await replica.CallAsync("GET", "key")).Text == "first");
    }

    [Theory]
    [InlineData("off")]
    [InlineData("on")]
    public async Task A_backup_that_was_put_into_the_data_directory_itself_is_loaded(string appendOnly)
    {
        var folder = await BackupAsync("backup", appendOnly);
        using var node = await DataNode.StartAsync(DataDir, $"akkakv.persistence.appendonly={appendOnly}", "akkakv.persistence.save=3600 1");
        Assert.Equal("backup", (await node.CallAsync("GET", "key")).Text);
        Assert.Contains(_directory.FullName, await node.Process.LineAsync("is loaded. From now on this node's files are in"));

        // A later write must leave the backup files unchanged, and must not be overwritten by the backup at the next start.
        await node.CallAsync("SET", "key", "later");
        await StopAsync(node);
        Assert.Equal(folder, Contents());
        using var again = await DataNode.StartAtAsync(node.Port, DataDir, $"akkakv.persistence.appendonly={appendOnly}");
        Assert.Equal("later", (await again.CallAsync("GET", "key")).Text);
    }

    [Fact]
    public async Task A_backup_beside_a_node_that_has_data_is_reported_with_its_correct_location()
    {
        var port = FreePorts.One();
        await WriteAndStopAsync("own", await DataNode.StartAtAsync(port, DataDir));
        await BackupAsync("backup", "off");
        using var node = await DataNode.StartAtAsync(port, DataDir);
        Assert.Equal("own", (await node.CallAsync("GET", "key")).Text);
        var line = await node.Process.LineAsync("dump.rdb in");
        Assert.Contains($"is not loaded: this node's files are in {Path.Combine(_directory.FullName, $"127.0.0.1-{port}")}", line);
    }

    [Fact]
    public async Task An_existing_append_only_file_is_reported_when_the_settings_disable_it()
    {
        var port = FreePorts.One();
        await WriteAndStopAsync("first", await DataNode.StartAtAsync(port, DataDir, "akkakv.persistence.appendonly=on", "akkakv.persistence.save="));
        using var node = await DataNode.StartAtAsync(port, DataDir, "akkakv.persistence.save=");
        await node.Process.LineAsync("is not loaded, because akkakv.persistence.appendonly is off");
    }

    [RequiresProgram("setpriv", "chown")]
    public async Task An_unwritable_directory_is_reported_with_its_owner_and_advice_for_containers()
    {
        // Make sure that the node cannot write to its data directory. As root, drop the capability that overrides file permissions; as any other user, use a
        // directory that root owns.
        var isRoot = Environment.UserName == "root";
        var (directory, owner) = isRoot ? (_directory.FullName, "999:1000") : ("/usr", "0:0");
        if (isRoot)
        {
            Assert.Equal(0, (await TestProcess.RunAsync("chown", owner, directory)).ExitCode);
        }

        string[] node =
        [
            "env", "DOTNET_RUNNING_IN_CONTAINER=true", TestProcess.Program,
            "node", "--set", $"akkakv.gateway.port={FreePorts.One()}", "--set", "akkakv.name=some", "--set", $"akkakv.data-dir={directory}",
        ];
        var (code, output) = isRoot
            ? await TestProcess.RunAsync("setpriv", ["--bounding-set=-dac_override", .. node])
            : await TestProcess.RunAsync(node[0], node[1..]);
        Assert.Equal(1, code);
        Assert.Equal($"akkakv.data-dir: {directory}/some cannot be written: {directory} belongs to {owner}; the service in the compose file needs user: "
            + $"\"{owner}\"", output);
    }

    [RequiresProgram("setpriv", "chmod")]
    public async Task A_closed_directory_stops_the_start_only_if_it_is_the_nodes_own()
    {
        var port = FreePorts.One();
        await WriteAndStopAsync("first", await DataNode.StartAtAsync(port, DataDir, "akkakv.gateway.announce-host=10.1.0.7"));
        var closed = Directory.CreateDirectory(Path.Combine(_directory.FullName, "lost+found")).FullName;
        await TestProcess.RunAsync("chmod", "000", closed);
        string[] node = [TestProcess.Program, "node", "--set", $"akkakv.gateway.port={port}", "--set"];
        node = Environment.UserName == "root" ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search", .. node] : node;
        try
        {
            var (code, output) = await TestProcess.RunAsync(node[0], [.. node[1..], $"akkakv.data-dir={closed}"]);
            Assert.Equal((2, $"akkakv.data-dir: {closed}/127.0.0.1-{port} cannot be written: access is denied"), (code, output));

            using var process = TestProcess.Start(node[0], [.. node[1..], DataDir]);
            await Eventually.TrueAsync("the node's data", async () => (await RespConnection.OnceAsync(port, "GET", "key")).Text == "first");
        }
        finally
        {
            await TestProcess.RunAsync("chmod", "700", closed);
        }
    }

    [Fact]
    public async Task A_node_does_not_start_empty_beside_a_directory_that_the_disk_cannot_examine()
    {
        // A link to itself causes an error that is neither absence nor a denial.
        var former = Directory.CreateDirectory(Path.Combine(_directory.FullName, "10.1.0.7-6379")).FullName;
        File.CreateSymbolicLink(Path.Combine(former, "appendonlydir"), "appendonlydir");

        using var node = TestProcess.AkkaKv("node", "--set", $"akkakv.gateway.port={FreePorts.One()}", "--set", DataDir);

        Assert.Equal(2, await node.EndAsync());
        Assert.StartsWith($"akkakv.data-dir: {_directory.FullName} cannot be read: Too many levels of symbolic links", node.Output);
    }

    private static async Task StopAsync(DataNode node)
    {
        node.Process.Signal("TERM");
        Assert.Equal(0, await node.Process.EndAsync());
    }

    private static async Task WriteAndStopAsync(string value, DataNode node)
    {
        using (node)
        {
            Assert.Equal("OK", (await node.CallAsync("SET", "key", value)).Text);
            await StopAsync(node);
        }
    }

    /// <summary>
    /// Simulates a backup by copying a node's data files directly into the data directory, where Redis would keep them. Returns the files' paths and checksums.
    /// </summary>
    private async Task<string> BackupAsync(string value, string appendOnly)
    {
        using var source = new TestDirectory();
        var node = await DataNode.StartAsync(
            $"akkakv.data-dir={source.FullName}", "akkakv.name=source", $"akkakv.persistence.appendonly={appendOnly}", "akkakv.persistence.save=3600 1");
        await WriteAndStopAsync(value, node);
        var files = Path.Combine(source.FullName, "source");
        foreach (var file in Directory.GetFiles(files, "*.*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(_directory.FullName, Path.GetRelativePath(files, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        return Contents();
    }

    private string Contents() => string.Join('\n', Directory.GetFiles(_directory.FullName).Concat(
        Directory.Exists(Path.Combine(_directory.FullName, "appendonlydir")) ? Directory.GetFiles(Path.Combine(_directory.FullName, "appendonlydir")) : [])
        .Where(file => !file.EndsWith(".choosing", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
        .Select(file => $"{file} {Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(File.ReadAllBytes(file)))}"));
}
