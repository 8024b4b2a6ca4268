using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>
/// Follows a typical Redis Sentinel tutorial with our executable: three files for redis-server, SLAVEOF by hand, three files for redis-sentinel, then the
/// master stops and returns. No AkkaKv setting is used.
/// </summary>
public sealed class RedisStyleDeploymentTests : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly List<TestProcess> _processes = [];

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _directory.Dispose();
    }

    [Fact]
    public async Task Three_servers_and_three_sentinels_replace_a_master_and_update_their_files()
    {
        int first = FreePorts.Block(6);
        int[] ports = [.. Enumerable.Range(first, 6)];
        var (servers, sentinels) = (ports[..3], ports[3..]);
        foreach (int port in servers)
        {
            StartServer(port);
        }

        foreach (int port in servers)
        {
            await Eventually.TrueAsync($"{port} serves", async () => (await RespConnection.OnceAsync(port, "PING")).Text == "PONG");
        }

        foreach (int port in servers[1..])
        {
            Assert.Equal("OK", (await RespConnection.OnceAsync(port, "SLAVEOF", "127.0.0.1", $"{servers[0]}")).Text);
        }

        await Eventually.TrueAsync("both replicas have everything", async () =>
            (await RespConnection.OnceAsync(servers[0], "INFO", "replication")).Text.Split("state=online").Length == 3);
        await RespConnection.SetOnReplicasAsync(servers[0], "name", "value", replicas: 2);

        foreach (int port in sentinels)
        {
            string file = Write(port, $"""
                port {port}
                dir "{Folder(port)}"
                sentinel monitor mymaster 127.0.0.1 {servers[0]} 2
                sentinel down-after-milliseconds mymaster 2000
                logfile "{Folder(port)}/sentinel.log"
                """);
            _processes.Add(TestProcess.AkkaKv("redis-sentinel", file));
        }
        foreach (int port in sentinels)
        {
            await Eventually.TrueAsync(
                $"sentinel {port} knows the others", async () =>
                    (await RespConnection.OnceAsync(port, "SENTINEL", "CKQUORUM", "mymaster")).Text.StartsWith("OK 3 usable", StringComparison.Ordinal));
        }

        await Assert.ThrowsAsync<EndOfStreamException>(() => RespConnection.OnceAsync(servers[0], "SHUTDOWN"));
        int next = await Eventually.ResultAsync("all name the same new master", async () =>
        {
            var named = new HashSet<string>();
            foreach (int port in sentinels)
            {
                named.Add((await RespConnection.OnceAsync(port, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")).Items[1].Text);
            }

            return named is { Count: 1 } && named.First() != $"{servers[0]}" ? named.First() : null;
        }) is var name ? int.Parse(name) : 0;
        Assert.Equal("value", (await RespConnection.OnceAsync(next, "GET", "name")).Text);
        Assert.Equal("OK", (await RespConnection.OnceAsync(next, "SET", "name", "new")).Text);

        foreach (int port in sentinels)
        {
            string learned = await LearnedAsync(port, next);
            Assert.Equal(2, learned.Split("sentinel known-sentinel mymaster 127.0.0.1 ").Length - 1);
            Assert.Equal(2, learned.Split("sentinel known-replica mymaster 127.0.0.1 ").Length - 1);
            Assert.Contains("sentinel down-after-milliseconds mymaster 2000\n", learned);
        }

        StartServer(servers[0]);
        await Eventually.TrueAsync("the old master is a replica that has what was written", async () =>
            await RespConnection.InfoAsync(servers[0], "replication", "role") == "slave"
                && (await RespConnection.OnceAsync(servers[0], "GET", "name")).Text == "new");
    }

    /// <summary>Waits until a sentinel's configuration file names the given master, and returns the file's text.</summary>
    private Task<string> LearnedAsync(int sentinel, int master) => Eventually.ResultAsync($"the file of sentinel {sentinel} names {master}", async () =>
    {
        string text = await File.ReadAllTextAsync(Path.Combine(Folder(sentinel), "redis.conf"));
        return text.Contains($"sentinel monitor mymaster 127.0.0.1 {master} 2\n") ? text : null;
    });

    private string Folder(int port) => Directory.CreateDirectory(Path.Combine(_directory.FullName, $"{port}")).FullName;

    private string Write(int port, string text)
    {
        string file = Path.Combine(Folder(port), "redis.conf");
        File.WriteAllText(file, text);
        return file;
    }

    private void StartServer(int port) => _processes.Add(TestProcess.AkkaKv("redis-server", Write(port, $"""
        port {port}
        pidfile {Folder(port)}/redis.pid
        # Where it says what it does.
        logfile "{Folder(port)}/redis.log"
        dbfilename dump.rdb
        dir {Folder(port)}
        protected-mode no
        """)));
}
