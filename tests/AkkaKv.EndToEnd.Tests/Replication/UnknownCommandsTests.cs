using System.Globalization;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>Tests a replica whose master sends commands that the replica cannot execute, as a master of a newer version may.</summary>
public sealed class UnknownCommandsTests
{
    private const string EndMarker = "the end";

    [Fact]
    public async Task A_replica_counts_and_reports_commands_that_it_cannot_execute_until_a_full_resynchronisation()
    {
        using var replica = await DataNode.StartAsync();
        using var master = new HostileMaster();
        var transcript = await RecordAsync();
        var first = master.ServeOnceAsync(Transfer(transcript, "NOSUCH a 0 v", "GRAPH.DELETE g", "LPUSH end x", "SET after done"));
        await replica.CallAsync("REPLICAOF", "127.0.0.1", $"{master.Port}");
        await first;

        // As in Redis, the replica keeps executing the commands that follow the failed ones.
        await Eventually.TrueAsync("the command behind them", async () => (await replica.CallAsync("GET", "after")).Text == "done");
        Assert.Equal("3", await RespConnection.InfoAsync(replica.Port, "stats", "unexpected_error_replies"));
        Assert.Equal("1", await RespConnection.InfoAsync(replica.Port, "replication", "slave_data_may_differ"));
        await replica.Process.LineAsync("The master's command 'NOSUCH' is not known here", Eventually.DefaultDeadline);

        await master.ServeOnceAsync(Transfer(transcript, "SET after healed"));
        await Eventually.TrueAsync("everything anew", async () => (await replica.CallAsync("GET", "after")).Text == "healed");
        Assert.Null(await RespConnection.InfoAsync(replica.Port, "replication", "slave_data_may_differ"));
    }

    private static async Task<byte[]> RecordAsync()
    {
        await using var source = await InProcessNode.StartAsync();
        await source.CallAsync("SET", "end", "a string");
        return (await RecordedFullSyncBytes.RecordAsync(source.Port, () => source.CallAsync("SET", "marker", EndMarker), EndMarker)).Snapshot;
    }

    private static byte[] Transfer(byte[] snapshot, params string[] commands)
    {
        var stream = new StringBuilder("*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n");
        foreach (var words in commands.Select(command => command.Split(' ')))
        {
            stream.Append(CultureInfo.InvariantCulture, $"*{words.Length}\r\n");
            foreach (var word in words)
            {
                stream.Append(CultureInfo.InvariantCulture, $"${word.Length}\r\n{word}\r\n");
            }
        }

        var header = string.Create(CultureInfo.InvariantCulture, $"+FULLRESYNC {new string('a', 40)} 0\r\n${snapshot.Length}\r\n");
        return [.. Encoding.ASCII.GetBytes(header), .. snapshot, .. Encoding.ASCII.GetBytes(stream.ToString())];
    }
}
