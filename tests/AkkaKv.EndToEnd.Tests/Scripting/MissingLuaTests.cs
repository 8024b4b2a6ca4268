using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Scripting;

/// <summary>A node on a system without the native Lua library.</summary>
public sealed class MissingLuaTests
{
    [Fact]
    public async Task Scripts_are_refused_with_the_reason_and_everything_else_works()
    {
        using DataNode node = await DataNode.StartAsync(new Dictionary<string, string> { ["DOTNET_AKKAKV_LUA"] = "nosuch" });
        await node.Process.LineAsync("Scripts cannot run here, because no library of Lua 5.4 could be loaded");
        using RespConnection client = await node.ConnectAsync();
        string[][] requests =
        [
            ["EVAL", "return 1", "0"], ["EVAL_RO", "return 1", "0"], ["SCRIPT", "LOAD", "return 1"],
            ["FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 1 end)"],
        ];
        foreach (string[] request in requests)
        {
            Assert.StartsWith("ERR Scripts cannot run here", (await client.CallAsync(request)).Text);
        }

        Assert.StartsWith("NOSCRIPT", (await client.CallAsync("EVALSHA", new string('a', 40), "0")).Text);
        Assert.Equal("OK", (await client.CallAsync("SET", "a", "1")).Text);
    }
}
