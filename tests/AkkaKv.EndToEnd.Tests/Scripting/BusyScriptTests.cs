using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Scripting;

/// <summary>Tests a script that never terminates, on a real node with real connections.</summary>
public sealed class BusyScriptTests
{
    private const string Endless = "while true do end";
    private const string Busy = "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";

    [Fact]
    public async Task A_client_is_heard_although_its_socket_thread_has_gone_on_to_the_script()
    {
        var environment = new Dictionary<string, string> { ["DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT"] = "4" };
        using DataNode node = await DataNode.StartAsync(environment, "akkakv.persistence.save=");
        using RespConnection looping = await node.ConnectAsync();
        using RespConnection other = await node.ConnectAsync();
        await looping.CallAsync("CONFIG", "SET", "busy-reply-threshold", "10");
        await other.CallAsync("PING");

        // The script arrives while the other client's thread runs the keyspace, and so is left to that thread.
        await other.SendAsync("DEBUG", "SLEEP", "0.5");
        await Task.Delay(200);
        await looping.SendAsync("EVAL", Endless, "0");
        await other.ReceiveAsync();

        await Eventually.TrueAsync("the script's end", async () => (await other.CallAsync("SCRIPT", "KILL")).Text == "OK");
        Assert.Contains("Script killed", (await looping.ReceiveAsync()).Text);
    }

    [Fact]
    public async Task Other_clients_are_answered_BUSY_and_SCRIPT_KILL_ends_the_script()
    {
        using DataNode node = await StartAsync();
        using RespConnection script = await node.ConnectAsync();
        using RespConnection idle = await node.ConnectAsync();
        Assert.Equal("PONG", (await idle.CallAsync("PING")).Text);
        await script.SendAsync("EVAL", Endless, "0");

        await WaitUntilBusyAsync(node);
        Assert.Equal(Busy, (await idle.CallAsync("GET", "x")).Text);
        Assert.Equal(Busy, (await idle.CallAsync("SHUTDOWN")).Text);
        Assert.StartsWith("BUSY", (await node.CallAsync("FUNCTION", "KILL")).Text);
        Assert.Equal("OK", (await node.CallAsync("SCRIPT", "KILL")).Text);

        RespValue error = await script.ReceiveAsync();
        Assert.StartsWith("ERR Script killed by user with SCRIPT KILL... script: ", error.Text);
        Assert.Equal("OK", (await idle.CallAsync("SET", "x", "1")).Text);
        Assert.Equal("NOTBUSY No scripts in execution right now.", (await node.CallAsync("SCRIPT", "KILL")).Text);
        Assert.Equal("1", (await script.CallAsync("GET", "x")).Text);
    }

    [Theory]
    [InlineData("while true do pcall(function() while true do end end) end")]
    [InlineData("string.gsub('x', 'x', function() while true do end end)")]
    [InlineData("table.sort({1,2,3}, function() while true do end end)")]
    [InlineData("while true do local co = coroutine.wrap(function() while true do end end) pcall(co) end")]
    [InlineData("setmetatable({}, {__index = function() while true do end end}).x()")]
    public async Task No_script_can_keep_itself_from_being_killed(string code)
    {
        using DataNode node = await StartAsync();
        using RespConnection script = await node.ConnectAsync();
        await script.SendAsync("EVAL", code, "0");
        await WaitUntilBusyAsync(node);
        Assert.Equal("OK", (await node.CallAsync("SCRIPT", "KILL")).Text);
        Assert.StartsWith("ERR Script killed by user with SCRIPT KILL...", (await script.ReceiveAsync()).Text);
    }

    [Fact]
    public async Task A_script_that_has_written_cannot_be_killed_but_SHUTDOWN_NOSAVE_ends_the_node_and_drops_its_transaction()
    {
        using DataNode node = await StartAsync("akkakv.persistence.appendonly=on");
        using RespConnection script = await node.ConnectAsync();
        using RespConnection waiting = await node.ConnectAsync();
        await script.CallAsync("SET", "kept", "1");
        await waiting.SendAsync("BLPOP", "x", "0");
        await Eventually.TrueAsync("a blocked client", async () => await RespConnection.InfoAsync(node.Port, "clients", "blocked_clients") == "1");
        foreach (string[] request in (string[][])[["MULTI"], ["SET", "a", "1"], ["EVAL", "redis.call('rpush', 'x', 'y') " + Endless, "0"], ["SET", "b", "1"]])
        {
            await script.CallAsync(request);
        }

        await script.SendAsync("EXEC");

        await WaitUntilBusyAsync(node);
        Assert.StartsWith("UNKILLABLE Sorry the script already executed write commands", (await node.CallAsync("SCRIPT", "KILL")).Text);
        using RespConnection last = await node.ConnectAsync();
        await last.SendAsync("SHUTDOWN", "NOSAVE");
        Assert.Equal(0, await node.Process.EndAsync());

        Assert.NotNull(await Record.ExceptionAsync(() => script.ReceiveAsync()));
        Assert.NotNull(await Record.ExceptionAsync(() => waiting.ReceiveAsync()));
        await node.RestartAsync();
        Assert.Equal(["kept"], (await node.CallAsync("KEYS", "*")).Items.Select(key => key.Text));
    }

    [Fact]
    public async Task A_function_is_described_and_killed_by_FUNCTION()
    {
        using DataNode node = await StartAsync();
        await node.CallAsync("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('spin', function() while true do end end)");
        using RespConnection function = await node.ConnectAsync();
        await function.SendAsync("FCALL", "spin", "1", "key", "argument");

        await WaitUntilBusyAsync(node);
        Assert.Equal("BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.", (await node.CallAsync("GET", "x")).Text);
        RespValue running = (await node.CallAsync("FUNCTION", "STATS"))[1];
        Assert.Equal(["name", "spin", "command"], running.Items.Take(3).Select(item => item.Text));
        Assert.Equal(["FCALL", "spin", "1", "key", "argument"], running[3].Items.Select(item => item.Text));
        Assert.Equal("OK", (await node.CallAsync("FUNCTION", "KILL")).Text);
        Assert.StartsWith("ERR Script killed by user with SCRIPT KILL... script: spin, on @user_function:2.", (await function.ReceiveAsync()).Text);
    }

    [Fact]
    public async Task No_client_sees_a_write_that_is_not_on_the_disk_while_a_script_runs()
    {
        using DataNode node = await StartAsync("akkakv.persistence.appendonly=on", "akkakv.persistence.appendfsync=always");
        using RespConnection waiting = await node.ConnectAsync();
        using RespConnection script = await node.ConnectAsync();
        await waiting.SendAsync("BLPOP", "queue", "0");
        await Eventually.TrueAsync("a blocked client", async () => await RespConnection.InfoAsync(node.Port, "clients", "blocked_clients") == "1");
        await waiting.SendAsync("GET", "x");

        // Send both commands in one write, so that the RPUSH is not yet on disk while the script runs.
        await script.SendRawAsync($"RPUSH queue v\r\nEVAL \"{Endless}\" 0\r\n");
        await WaitUntilBusyAsync(node);
        Assert.Equal("OK", (await node.CallAsync("SCRIPT", "KILL")).Text);

        Assert.Equal(["queue", "v"], (await waiting.ReceiveAsync()).Items.Select(item => item.Text));
        Assert.Equal(RespKind.Null, (await waiting.ReceiveAsync()).Kind);
    }

    [Fact]
    public async Task A_script_that_takes_too_much_memory_fails_and_the_node_goes_on()
    {
        using DataNode node = await StartAsync();
        RespValue error = await node.CallAsync("EVAL", "local t = {} for i = 1, 1e9 do t[i] = string.rep('x', 1000) .. i end", "0");
        Assert.Contains("not enough memory", error.Text);
        Assert.Contains("not enough memory", (await node.CallAsync("EVAL", "return {pcall(string.rep, 'x', 1e9)}", "0"))[1].Text);
        Assert.Equal(1, (await node.CallAsync("EVAL", "return 1", "0")).Integer);
    }

    private static async Task<DataNode> StartAsync(params string[] sets)
    {
        DataNode node = await DataNode.StartAsync(["akkakv.keyspace.script-memory-limit=64mb", .. sets]);
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "lua-time-limit", "50")).Text);
        return node;
    }

    private static Task WaitUntilBusyAsync(DataNode node) => Eventually.TrueAsync(
        "BUSY", async () => (await node.CallAsync("PING")).Text.StartsWith("BUSY", StringComparison.Ordinal), TimeSpan.FromSeconds(20));
}
