using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary><c>akkakv recover</c>, as the manual uses it.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class RecoverCommandTests
{
    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_last_of_three_machines_becomes_a_new_cluster_that_others_join()
    {
        using var old = await StartedCluster.StartAsync();
        ClusterMember survivor = old.Members[2];
        await survivor.CallAsync("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all");
        await survivor.CallAsync("CLUSTER", "PLACEMENT", "ADD", "cart:");
        await Eventually.TrueAsync("the rule", async () => await survivor.InfoAsync("replication", "placement_rules") == "cart:");
        await survivor.CallAsync("SET", "key", "kept", "EX", "100000");
        await survivor.CallAsync("WAIT", "2", "30000");
        string[] secrets = ["password", "join-token", "ca.crt"];
        string[] former = [.. secrets.Select(name => File.ReadAllText(survivor.PathOf(name)))];
        await old.Members[0].KillAsync();
        string[] recover = ["recover", "--data-dir", survivor.Directory];

        await ExpectAsync(2, "is running. Stop it first", recover);
        await survivor.KillAsync();
        await ExpectAsync(2, $"still runs at {old.Members[1].Host}", [.. recover, "--yes"]);
        await old.Members[1].KillAsync();
        await ExpectAsync(1, "Writes that it had not received by then are lost", recover);
        await ExpectAsync(1, "do not fit", [.. recover, "--yes", "--set", "akkakv.keyspace.max-memory=1kb"]);
        Assert.Equal(former, secrets.Select(name => File.ReadAllText(survivor.PathOf(name))));

        // The advice for a damaged state file leads here too.
        File.WriteAllText(Path.Combine(survivor.DataFolder, "place.json"), "");
        await ExpectAsync(2, "use akkakv recover", ["start", "--data-dir", survivor.Directory]);
        await ExpectAsync(0, "Recovered 1 key", [.. recover, "--yes"]);

        Assert.Empty(former.Intersect(secrets.Select(name => File.ReadAllText(survivor.PathOf(name)))));
        Assert.Equal(former, secrets.Select(name => File.ReadAllText(survivor.PathOf($"before-recovery/{name}"))));
        using var cluster = await StartedCluster.OpenAsync([(survivor.Host, survivor.Directory)]);
        await cluster.JoinAtAsync(old.Members[0].Host);
        await cluster.JoinAtAsync(old.Members[1].Host);
        await cluster.AwaitHealthyAsync();
        cluster.User = ("app", "secret");
        Assert.Equal("kept", (await cluster.Members[2].CallAsync("GET", "key")).Text);
        Assert.InRange((await cluster.Members[1].CallAsync("TTL", "key")).Integer, 90_000, 100_000);
        Assert.Equal("cart:", (await cluster.Members[0].CallAsync(ClusterMember.DataPort, "CLUSTER", "PLACEMENT", "LIST")).Field("rules"));
    }

    [RequiresProgram("redis-server")]
    public async Task The_directory_of_a_Redis_seeds_a_cluster_in_each_of_its_forms()
    {
        using var directory = new TestDirectory();
        string source = Directory.CreateDirectory(Path.Combine(directory.FullName, "redis")).FullName;
        int port = FreePorts.One();
        using (var redis = TestProcess.Start("redis-server", "--bind", "127.0.0.1", "--port", $"{port}", "--dir", source, "--appendonly", "yes"))
        {
            await redis.LineAsync("Ready to accept");
            using var client = await RespConnection.OpenAsync(port);
            await client.CallAsync("RPUSH", "list", "in the base");
            await client.CallAsync("SAVE");
            await client.CallAsync("RPUSH", "list", "in the log");
            redis.Signal("TERM");
            await redis.EndAsync();
        }

        // Before Redis 7, one file has the snapshot and the commands after it.
        string single = Directory.CreateDirectory(Path.Combine(directory.FullName, "redis6")).FullName;
        byte[] push = "*3\r\n$5\r\nRPUSH\r\n$4\r\nlist\r\n$4\r\nlast\r\n*3\r\n$5\r\nRPU"u8.ToArray();
        File.WriteAllBytes(Path.Combine(single, "appendonly.aof"), [.. File.ReadAllBytes(Path.Combine(source, "dump.rdb")), .. push]);

        string several = Directory.CreateDirectory(Path.Combine(directory.FullName, "several")).FullName;
        Array.ForEach(["dump.rdb", "other.rdb"], name => File.Copy(Path.Combine(source, "dump.rdb"), Path.Combine(several, name)));
        await ExpectAsync(2, "files of several servers", ["recover", "--data-dir", several]);

        string host = $"127.99.{Environment.ProcessId % 250}.1";
        string fresh = Path.Combine(directory.FullName, "machine");
        await ExpectAsync(2, "use akkakv recover", ["start", "--data-dir", source, "--advertise", host]);
        await ExpectAsync(0, "Recovered 1 key", ["recover", "--data-dir", fresh, "--advertise", host, "--yes", source]);
        await ExpectAsync(0, "before-recovery", ["recover", "--data-dir", single, "--advertise", host, "--yes"]);

        foreach ((string path, int length) in ((string, int)[])[(fresh, 2), (single, 3)])
        {
            using var cluster = await StartedCluster.OpenAsync([(host, path)]);
            Assert.Equal(length, (await cluster.Members[0].CallAsync("LLEN", "list")).Integer);
            await ExpectAsync(0, "The target has 1 key", ["restore", source, "--replace", .. cluster.Members[0].ToolOptions("--to")]);
            await cluster.Members[0].StopAsync();
        }
    }

    private static async Task ExpectAsync(int expected, string text, string[] arguments)
    {
        using var process = TestProcess.AkkaKv(arguments);
        int exitCode = await process.EndAsync(StartedCluster.Patience);
        Assert.True(exitCode == expected && process.Output.Contains(text, StringComparison.Ordinal), $"exit code {exitCode}: {process.Output}");
    }
}
