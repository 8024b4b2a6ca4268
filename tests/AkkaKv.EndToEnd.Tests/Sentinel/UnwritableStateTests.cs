using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Sentinel;

/// <summary>Tests a sentinel that cannot write its state file.</summary>
public sealed class UnwritableStateTests : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly int _port = FreePorts.One();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Changes_get_an_error_and_queries_get_an_answer()
    {
        using var sentinel = TestProcess.AkkaKv(
        [
            "node", .. new[]
            {
                "roles=[sentinel]", "name=alone", $"data-dir={_directory.FullName}", "sentinel.host=127.0.0.1", $"sentinel.port={_port}",
                "sentinel.voters=[alone]",
                "sentinel.masters.mymaster.host=127.0.0.1", $"sentinel.masters.mymaster.port={FreePorts.One()}", "sentinel.masters.mymaster.quorum=1",
            }.SelectMany(set => new[] { "--set", $"akkakv.{set}" }),
        ]);
        await Eventually.TrueAsync("the sentinel", async () => (await CallAsync("PING")).Text == "PONG");
        Assert.Equal("OK", (await CallAsync("SENTINEL", "SET", "mymaster", "down-after-milliseconds", "3000")).Text);

        var state = Path.Combine(_directory.FullName, "alone");
        Directory.Move(state, state + ".away");
        await File.WriteAllTextAsync(state, "");
        string[][] changes =
        [
            ["SENTINEL", "SET", "mymaster", "down-after-milliseconds", "4000"],
            ["SENTINEL", "MONITOR", "other", "127.0.0.1", "7", "1"],
            ["SENTINEL", "CONFIG", "SET", "announce-port", "7"],
            ["SENTINEL", "REMOVE", "other"],
            ["SENTINEL", "FLUSHCONFIG"],
        ];
        foreach (var change in changes)
        {
            Assert.StartsWith("ERR Failed to save config file", (await CallAsync(change)).Text);
        }

        // As in Redis, the SENTINEL SET has taken effect even though it could not be saved.
        var fields = (await CallAsync("SENTINEL", "MASTER", "mymaster")).Items.Select(item => item.Text).ToList();
        Assert.Equal("4000", fields[fields.IndexOf("down-after-milliseconds") + 1]);

        File.Delete(state);
        Directory.Move(state + ".away", state);
        await Eventually.TrueAsync(
            "a state that is written", async () => (await CallAsync("SENTINEL", "SET", "mymaster", "down-after-milliseconds", "5000")).Text == "OK");
    }

    private Task<Protocol.RespValue> CallAsync(params string[] request) => RespConnection.OnceAsync(_port, request);
}
