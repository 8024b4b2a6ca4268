using System.Net.Sockets;
using System.Runtime.InteropServices;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Tests.Commands.Samples;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Backups.Replay;

public sealed class RedisAndValkeyReplayTests : BackupReplayTestBase
{
    /// <summary>Commands that a master replicates in a different form than the client sent. Each of the tested servers rejects some of them.</summary>
    private static readonly string[] OddForms =
    [
        "XADD x IDMP p i * f v", "XADD x IDMP p i * f v", "XADD x MAXLEN ~ 5 LIMIT 9 * f v", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c STREAMS x >",
        "HSET h a 1 b 2",
        "HEXPIRE h 900 FIELDS 1 a", "HSETEX h EX 800 EX 900 FIELDS 1 c 3", "HPERSIST h anything 1 c", "MSETEX 2 a 1 b 2 EX 900", "SADD set a", "SADD numbers 1",
        "ZADD z 1 a", "RPUSH l a",
    ];

    [RequiresProgram("redis-server")]
    public Task The_stream_and_snapshot_of_Redis_7_give_equal_data() => CompareAsync("redis-server", shortestScores: false);

    [RequiresProgram("redis-server-8.8")]
    [Trait("Suite", "Slow")]
    public Task The_stream_and_snapshot_of_Redis_8_give_equal_data() => CompareAsync("redis-server-8.8", shortestScores: true);

    [RequiresProgram("valkey-server")]
    public Task The_stream_and_snapshot_of_Valkey_give_equal_data() => CompareAsync("valkey-server", shortestScores: true);

    private static void ReadUntil(Stream input, List<byte> bytes, ReadOnlySpan<byte> end)
    {
        do
        {
            bytes.Add(checked((byte)input.ReadByte()));
        }
        while (!CollectionsMarshal.AsSpan(bytes).EndsWith(end));
    }

    private async Task CompareAsync(string program, bool shortestScores)
    {
        using var server = RedisServer.StartProgram(program, null, null, "--enable-debug-command", "yes", "--repl-diskless-sync", "no");
        using var client = new RedisConnection(server);
        using var replica = new TcpClient("127.0.0.1", server.Port) { ReceiveTimeout = 30_000 };
        replica.GetStream().Write("SYNC\r\n"u8);
        using var input = new BufferedStream(replica.GetStream());
        var stream = new List<byte>();
        ReadUntil(input, [], "$"u8);
        ReadUntil(input, stream, "\r\n"u8);
        var rdb = new byte[int.Parse(CollectionsMarshal.AsSpan(stream))];
        input.ReadExactly(rdb);
        var chainId = Archive.Add(rdb, stream, []);
        Target.Node.NowMs = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds();
        client.Do("DEBUG", "SET-ACTIVE-EXPIRE", "0");

        var samples = BasicTypeCommandSamples.All.Concat(StreamCommandSamples.All).Where(sample => sample.Row is not ("pfselftest" or "migrate"));
        foreach (var lines in samples.Select(sample => sample.Preparation.Append(sample.Request)).Append(OddForms))
        {
            foreach (var line in lines.Prepend("FLUSHALL").Append("PUBLISH channel end-of-sample"))
            {
                client.Do(line.Split(' '));
            }

            ReadUntil(input, stream, "end-of-sample\r\n"u8);
            await ExpectEqualAsync(lines.Last());
        }

        Assert.Equal(client.Do("XINFO", "GROUPS", "x").ToString(), Target.Node.Line("XINFO GROUPS x"));
        chainId = Archive.Add(Save(), stream, []);
        await ExpectEqualAsync("the snapshot");

        async Task ExpectEqualAsync(string what)
        {
            await AdvanceAsync(new ShardRestorePosition(chainId, stream.Count, SlotSet.All));
            if (Target.Node.Store[0].ExpiringHashCount == 0)
            {
                Assert.True(client.Do("DEBUG", "DIGEST").Text == DataDigest.Of(Target.Node.Store, shortestScores), $"The data differ after {what}");
                return;
            }

            // Compare with Valkey's snapshot instead of its DEBUG DIGEST, because Valkey computes a different digest for hash fields that have an expiry.
            Source.Node.Store.Clear();
            new RdbReader(new RdbKeyspaceLoader(Source.Node.Store)).Feed(Save());
            AssertTargetEqualsSource();
        }

        byte[] Save()
        {
            client.Do("SAVE");
            return File.ReadAllBytes(Path.Combine(server.Folder, "dump.rdb"));
        }
    }
}
