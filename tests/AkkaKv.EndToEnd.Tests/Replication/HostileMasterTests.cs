using System.Globalization;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>
/// Tests a replica whose master sends randomly or maliciously damaged bytes. The replica may reject or load them, but must keep answering and stay within a
/// memory limit. Set AKKAKV_MUTATIONS for more rounds.
/// </summary>
public sealed class HostileMasterTests
{
    private const string EndMarker = "the end of the load";
    private const long MemoryMax = 700L << 20;

    private static readonly string Id = new('a', 40);
    private static readonly int Rounds = int.TryParse(Environment.GetEnvironmentVariable("AKKAKV_MUTATIONS"), out var count) ? count : 60;
    private static readonly Lazy<Task<RecordedFullSyncBytes>> Transcript = new(RecordAsync);

    [Fact]
    public async Task Damaged_snapshots_and_streams_are_refused_or_loaded()
    {
        var transcript = await Transcript.Value;
        using var replica = await DataNode.StartAsync();
        using var master = new HostileMaster();
        var random = new Random(7);

        // Check first that the replica loads the undamaged snapshot and replication stream.
        await AttachAsync(replica, master, 0, Transfer(transcript.Snapshot, transcript.Stream));
        await Eventually.TrueAsync("the whole transcript", async () => (await replica.CallAsync("GET", "end")).Text == EndMarker);
        for (var round = 1; round <= Rounds; round++)
        {
            var bytes = round % 2 == 0
                ? Transfer(Mutate(transcript.Snapshot, random), transcript.Stream)
                : Transfer(transcript.Snapshot, Mutate(transcript.Stream, random));
            await AttachAsync(replica, master, round, bytes);
            await AssertAliveAsync(replica, $"round {round}");
        }
    }

    [Theory]
    [InlineData("+FULLRESYNC ID 0\r\n$99999999999999999\r\nREDIS0010")]
    [InlineData("+FULLRESYNC ID 0\r\n$9223372036854775808\r\n")]
    [InlineData("+FULLRESYNC ID 0\r\n$-5\r\n")]
    [InlineData("+FULLRESYNC ID 0\r\n$EOF:short\r\n")]
    [InlineData("+FULLRESYNC ID -7\r\n$0\r\n")]
    [InlineData("+FULLRESYNC ID 9223372036854775807\r\nRDB*1\r\n$4\r\nPING\r\n")]
    [InlineData("+FULLRESYNC short 0\r\n")]
    [InlineData("+FULLRESYNC\r\n")]
    [InlineData("+CONTINUE ID\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$536870912\r\nand then nothing")]
    [InlineData("+CONTINUE ID\r\n*1048576\r\n$4\r\nMSET\r\n")]
    [InlineData("+CONTINUE ID\r\n*2147483647\r\n")]
    [InlineData("+CONTINUE ID\r\n*-1\r\n*0\r\nPING\r\n")]
    [InlineData("+CONTINUE ID\r\n*1\r\n$5\r\nMULTI\r\n*2\r\n$5\r\nPSYNC\r\n$1\r\n?\r\n*1\r\n$4\r\nEXEC\r\n")]
    [InlineData("+CONTINUE ID\r\n*1\r\n$8\r\nSHUTDOWN\r\n*3\r\n$9\r\nREPLICAOF\r\n$2\r\nNO\r\n$3\r\nONE\r\n")]
    [InlineData("+CONTINUE ID\r\n*1\r\n$7\r\nMONITOR\r\n*2\r\n$9\r\nSUBSCRIBE\r\n$1\r\nc\r\n*3\r\n$5\r\nBLPOP\r\n$1\r\nq\r\n$1\r\n0\r\n")]
    [InlineData("\n\n\n\n\n\n\n\n-LOADING\r\n")]
    [InlineData("$5\r\nhello\r\n")]
    public async Task Invalid_replies_only_break_the_link(string answer)
    {
        var snapshot = Encoding.Latin1.GetString((await Transcript.Value).Snapshot);
        using var replica = await DataNode.StartAsync();
        using var master = new HostileMaster();
        if (answer.StartsWith("+CONTINUE", StringComparison.Ordinal))
        {
            answer = $"+FULLRESYNC {Id} 0\r\nRDB" + answer[(answer.IndexOf('\n') + 1)..];
        }

        answer = answer.Replace("ID", Id, StringComparison.Ordinal).Replace("RDB", $"${snapshot.Length}\r\n{snapshot}", StringComparison.Ordinal);
        await AttachAsync(replica, master, 0, Encoding.Latin1.GetBytes(answer));
        await AssertAliveAsync(replica, answer.Length > 200 ? "this answer" : answer);
    }

    [Fact]
    public async Task An_unterminated_handshake_reply_is_refused()
    {
        using var replica = await DataNode.StartAsync();
        using var master = new HostileMaster();
        Assert.StartsWith("OK", (await replica.CallAsync("REPLICAOF", "127.0.0.1", $"{master.Port}")).Text);
        await master.ServeOnceAsync(new byte[50_000_000], answersHandshake: false);
        await AssertAliveAsync(replica, "a flood");
    }

    private static async Task<RecordedFullSyncBytes> RecordAsync()
    {
        await using var source = await InProcessNode.StartAsync();
        await RandomWriteWorkload.RunAsync(source, 1, 1500);
        return await RecordedFullSyncBytes.RecordAsync(source.Port, WriteAsync, EndMarker);

        async Task WriteAsync()
        {
            await RandomWriteWorkload.RunAsync(source, 2, 500);
            await source.CallAsync("SET", "end", EndMarker);
        }
    }

    private static byte[] Transfer(byte[] snapshot, byte[] stream) =>
        [.. Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"+FULLRESYNC {Id} 0\r\n${snapshot.Length}\r\n")), .. snapshot, .. stream];

    /// <summary>Makes the replica request a full resynchronisation immediately, and answers it with the given bytes.</summary>
    private static async Task AttachAsync(DataNode replica, HostileMaster master, int round, byte[] bytes)
    {
        var serving = master.ServeOnceAsync(bytes);

        // Alternate between two names for the master's host. The replica takes each for a new master, so it connects without a retry delay and does not try a
        // partial resynchronisation.
        await replica.CallAsync("REPLICAOF", "NO", "ONE");
        await replica.CallAsync("REPLICAOF", round % 2 == 0 ? "127.0.0.1" : "localhost", $"{master.Port}");
        await serving;
    }

    private static async Task AssertAliveAsync(DataNode replica, string after)
    {
        Assert.False(replica.Process.HasEnded, $"the node ended after {after}:\n{replica.Process.Output}");
        Assert.Equal("PONG", (await replica.CallAsync("PING")).Text);
        var memory = long.Parse((await RespConnection.InfoAsync(replica.Port, "memory", "used_memory_rss"))!, CultureInfo.InvariantCulture);
        Assert.InRange(memory, 0, MemoryMax);
    }

    private static byte[] Mutate(byte[] original, Random random)
    {
        List<byte> bytes = [.. original];
        for (var left = random.Next(1, 6); left > 0; left--)
        {
            var at = random.Next(bytes.Count);
            switch (random.Next(6))
            {
                case 0:
                    bytes[at] ^= (byte)(1 << random.Next(8));
                    break;
                case 1:
                    bytes[at] = (byte)random.Next(256);
                    break;
                case 2:
                    bytes.RemoveRange(at, Math.Min(random.Next(1, 20), bytes.Count - at));
                    break;
                case 3:
                    bytes.InsertRange(at, bytes.Slice(at, Math.Min(random.Next(1, 200), bytes.Count - at)));
                    break;
                case 4:
                    bytes.InsertRange(at, Encoding.ASCII.GetBytes($"{random.NextInt64()}"));
                    break;
                default:
                    bytes.RemoveRange(at, bytes.Count - at);
                    bytes.Add(0);
                    break;
            }
        }

        return [.. bytes];
    }
}
