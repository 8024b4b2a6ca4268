using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>Tests a node whose limit on open files is low or already reached.</summary>
public sealed class OpenFileLimitTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [RequiresProgram("setpriv")]
    public async Task Maxclients_is_lowered_to_fit_the_limit_and_cannot_be_raised_above_it()
    {
        int port = FreePorts.One();
        using TestProcess process = Start(openFiles: 500, port);
        Assert.Contains("Current maximum open files is 500. maxclients has been reduced to 244", await process.LineAsync("maxclients"));
        using RespConnection client = await Eventually.ResultAsync("the node", async () => await RespConnection.OpenAsync(port));
        Assert.Equal("244", (await client.CallAsync("CONFIG", "GET", "maxclients")).Items[1].Text);
        Assert.Equal("OK", (await client.CallAsync("CONFIG", "SET", "maxclients", "200")).Text);
        Assert.Equal(
            "ERR CONFIG SET failed (possibly related to argument 'maxclients') - The operating system is not able to handle the specified number of clients, "
                + "try with 244",
            (await client.CallAsync("CONFIG", "SET", "maxclients", "245")).Text);
        Assert.Equal("200", (await client.CallAsync("CONFIG", "GET", "maxclients")).Items[1].Text);
    }

    [RequiresProgram("setpriv")]
    public async Task A_router_needs_two_files_for_a_client()
    {
        int port = FreePorts.One();
        using TestProcess process = Start(
            openFiles: 500, FreePorts.One(), "--set", "akkakv.roles=[gateway]", "--set", $"akkakv.router.port={port}", "--set",
            "akkakv.router.sentinels=127.0.0.1:1");
        Assert.Contains("Current maximum open files is 500. maxclients has been reduced to 122", await process.LineAsync("maxclients"));
    }

    [RequiresProgram("setpriv")]
    public async Task A_limit_that_lets_no_client_in_is_an_error()
    {
        using TestProcess process = Start(openFiles: 250, FreePorts.One());
        Assert.Equal(1, await process.EndAsync());
        Assert.Contains("the limit of open files (ulimit -n) is not enough", process.Output);
    }

    [RequiresProgram("prlimit")]
    public async Task A_node_without_a_free_descriptor_keeps_its_data_and_reports_its_memory_usage()
    {
        using DataNode node = await StartAsLocalDoesAsync();
        using RespConnection client = await node.ConnectAsync();
        await client.CallAsync("SET", "key", "value");
        await LimitAsync(node, openFiles: 1);

        // Wait a few seconds, because the node samples its resident memory only once a second.
        long start = await FieldAsync(client, "uptime_in_seconds");
        await Eventually.TrueAsync("some seconds", async () => await FieldAsync(client, "uptime_in_seconds") >= start + 3);
        Assert.Equal("value", (await client.CallAsync("GET", "key")).Text);
        Assert.InRange(await FieldAsync(client, "used_memory_rss"), 10_000_000, 10_000_000_000);
        Assert.DoesNotContain("Exception", node.Process.Output);
    }

    [RequiresProgram("prlimit")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_node_that_cannot_start_threads_runs_new_code_and_long_scripts_and_saves_again_afterwards()
    {
        using DataNode node = await StartAsLocalDoesAsync();
        using RespConnection client = await node.ConnectAsync();
        using RespConnection other = await node.ConnectAsync();
        await client.CallAsync("CONFIG", "SET", "busy-reply-threshold", "10", "stop-writes-on-bgsave-error", "no");
        await client.CallAsync("EVAL", "return redis.call('SET', 'key', 'value')", "0");
        await other.CallAsync("PING");

        // Wait long enough for the node's idle threads to exit.
        await Task.Delay(TimeSpan.FromSeconds(12));
        await LimitAsync(node, openFiles: 1);
        Assert.Equal(1, (await client.CallAsync("HSET", "hash", "field", "value")).Integer);

        await client.SendAsync("EVAL", "while true do end", "0");
        await Eventually.TrueAsync("the script's end", async () => (await other.CallAsync("SCRIPT", "KILL")).Text == "OK");
        Assert.Contains("Script killed", (await client.ReceiveAsync()).Text);

        Assert.Equal("Background saving started", (await client.CallAsync("BGSAVE")).Text);
        await SaveEndsAsync(client, "err");
        await LimitAsync(node, openFiles: 1024);
        Assert.Equal("Background saving started", (await client.CallAsync("BGSAVE")).Text);
        await SaveEndsAsync(client, "ok");
        Assert.Equal("value", (await client.CallAsync("GET", "key")).Text);
    }

    private static Task<DataNode> StartAsLocalDoesAsync()
    {
        var environment = new Dictionary<string, string?>();
        Server.ThreadPoolWarmUp.KeepJitThreadAlive(environment);
        return DataNode.StartAsync(environment.ToDictionary(variable => variable.Key, variable => variable.Value!), "akkakv.persistence.save=");
    }

    private static async Task LimitAsync(DataNode node, int openFiles) =>
        Assert.Equal(0, (await TestProcess.RunAsync("prlimit", "--pid", $"{node.Process.Id}", $"--nofile={openFiles}:")).ExitCode);

    private static Task SaveEndsAsync(RespConnection client, string status) => Eventually.TrueAsync($"a save that ends with {status}", async () =>
        (await client.CallAsync("INFO", "persistence")).Text.Contains($"rdb_last_bgsave_status:{status}", StringComparison.Ordinal));

    /// <summary>Starts a node with a limit on open files, in a way that makes the limit apply to root too.</summary>
    private TestProcess Start(int openFiles, int port, params string[] more)
    {
        string[] limited = ["prlimit", $"--nofile={openFiles}", TestProcess.Program,
            "node", "--set", $"akkakv.gateway.port={port}", "--set", $"akkakv.data-dir={_directory.FullName}", .. more];
        return Environment.UserName == "root"
            ? TestProcess.Start("setpriv", ["--bounding-set=-sys_resource", .. limited])
            : TestProcess.Start(limited[0], limited[1..]);
    }

    private static async Task<long> FieldAsync(RespConnection client, string name) =>
        long.Parse(
            (await client.CallAsync("INFO")).Text.Split("\r\n").First(line => line.StartsWith(name + ":", StringComparison.Ordinal))[(name.Length + 1)..]);
}
