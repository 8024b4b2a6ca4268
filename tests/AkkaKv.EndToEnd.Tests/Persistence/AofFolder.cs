using System.Buffers;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>Helpers for tests of the append-only file.</summary>
internal static class AofFolder
{
    /// <summary>The directory of a node's append-only file.</summary>
    public static string AofPath(this DataNode node, string name = "") => Path.Combine(node.Folder, "appendonlydir", name);

    /// <summary>The names of the files of a node's append-only file.</summary>
    public static string[] AofFiles(this DataNode node) =>
        [.. Directory.GetFiles(node.AofPath()).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    /// <summary>The file names that the AOF manifest lists, plus the manifest's own name.</summary>
    public static string[] NamedAofFiles(this DataNode node) =>
        [.. File.ReadLines(node.AofPath("appendonly.aof.manifest")).Where(line => !line.StartsWith('#')).Select(line => line.Split(' ')[1])
            .Append("appendonly.aof.manifest").Order(StringComparer.Ordinal)];

    /// <summary>Kills the node with SIGKILL and starts it again.</summary>
    public static async Task KillAndRestartAsync(this DataNode node)
    {
        node.Process.Kill();
        await node.RestartAsync();
    }

    /// <summary>The server's DEBUG DIGEST of all its data.</summary>
    public static async Task<string> DigestAsync(int port) => (await RespConnection.OnceAsync(port, "DEBUG", "DIGEST")).Text;

    /// <summary>Waits until no AOF rewrite is running or scheduled, and returns the status of the last rewrite from INFO.</summary>
    public static async Task<string?> RewrittenAsync(int port)
    {
        await Eventually.TrueAsync("the end of the rewrite", () =>
            RespConnection.InfoHasAsync(port, "persistence", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"));
        return await RespConnection.InfoAsync(port, "persistence", "aof_last_bgrewrite_status");
    }

    /// <summary>Sends the requests as one pipeline, so that the node executes them back to back, and asserts that none fails.</summary>
    public static async Task PipelineAsync(RespConnection connection, params string[][] requests)
    {
        await connection.SendRawAsync(string.Concat(requests.Select(request => string.Join(' ', request) + "\r\n")));
        foreach (var request in requests)
        {
            var reply = await connection.ReceiveAsync();
            Assert.False(reply.IsError, $"{string.Join(' ', request)}: {reply.Text}");
        }
    }

    /// <summary>Writes values of all types, with expiries, transactions and scripts, in several databases.</summary>
    public static async Task WriteAllTypesAsync(int port, int seed)
    {
        var random = new Random(seed);
        using var connection = await RespConnection.OpenAsync(port);
        for (var number = 0; number < 100; number++)
        {
            // Pipeline the requests, so that they share an fsync.
            string[][] requests = [["SELECT", $"{random.Next(4)}"], .. Requests(random, number)];
            var bytes = new ArrayBufferWriter<byte>();
            Array.ForEach(requests, request => RequestWriter.Write(bytes, request));
            await connection.SendRawAsync(bytes.WrittenMemory);
            foreach (var _ in requests)
            {
                var reply = await connection.ReceiveAsync();
                Assert.False(reply.IsError, reply.Text);
            }
        }

        // Let the short-lived keys expire, and access them so that they are removed. The data digest would otherwise include expired keys.
        await Task.Delay(20);
        for (var database = 0; database < 4; database++)
        {
            await connection.CallAsync("SELECT", $"{database}");
            Assert.Equal(0, (await connection.CallAsync(["EXISTS", .. Enumerable.Range(0, 100).Select(number => $"gone:{number}")])).Integer);
        }
    }

    private static IEnumerable<string[]> Requests(Random random, int number)
    {
        yield return ["SET", $"string:{number}", new string('x', random.Next(300))];
        yield return ["SET", $"expiring:{number}", "later", "EX", "100000"];
        yield return ["SET", $"gone:{number}", "soon", "PX", "1"];
        yield return ["INCRBYFLOAT", "float", "0.1"];
        yield return ["RPUSH", $"list:{number % 7}", "a", $"{random.Next()}", new string('y', random.Next(200))];
        yield return ["LPOP", $"list:{number % 7}"];
        yield return ["SADD", "set", $"{random.Next(50)}", $"member:{random.Next(500)}"];
        yield return ["SPOP", "set"];
        yield return ["ZADD", "zset", $"{random.NextDouble()}", $"member:{random.Next(200)}"];
        yield return ["HSET", $"hash:{number % 5}", $"field:{random.Next(200)}", $"{random.Next()}"];
        yield return ["XADD", "stream", "*", "field", "value"];
        yield return ["PFADD", "log", $"{number}"];
        yield return ["SETBIT", "bits", $"{random.Next(1000)}", "1"];
        yield return ["MULTI"];
        yield return ["INCR", "counter"];
        yield return ["APPEND", "text", "more"];
        yield return ["EXEC"];
        yield return ["EVAL", "redis.call('INCR', KEYS[1]); return redis.call('LPUSH', KEYS[2], ARGV[1])", "2", "scripted", "scripted:list", $"{number}"];
    }
}
