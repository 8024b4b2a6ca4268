using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Collects a server's keyspace events by key. Events of different shards have no order.</summary>
internal sealed class KeyspaceEventLog : IDisposable
{
    /// <summary>One key for each of three shards. Its event follows all earlier ones of its shard.</summary>
    private static readonly string[] Marks = ["{b}mark", "{c}mark", "{a}mark"];

    private readonly RawConnection _writer;
    private readonly RawConnection _listener;

    public KeyspaceEventLog(int port)
    {
        (_writer, _listener) = (new RawConnection(port), new RawConnection(port));
        Assert.Equal("OK", _writer.Ask("CONFIG", "SET", "notify-keyspace-events", "KA").Text);
        _listener.Ask("PSUBSCRIBE", "__keyspace@*");
    }

    /// <summary>Returns the events since the last call, sorted by database and key, and otherwise in their order.</summary>
    public List<string> Take()
    {
        _writer.Execute([.. Marks.SelectMany(mark => new[] { DifferentialTestCommand.Of("SET", mark, "1"), DifferentialTestCommand.Of("DEL", mark) })]);
        List<(string Channel, string Name)> events = [];
        for (int awaited = 2 * Marks.Length; awaited > 0;)
        {
            int position = 0;
            new ReplyReader().Read(_listener.ReadReply(), ref position, out RespValue message);
            if (message[2].Text.EndsWith("}mark", StringComparison.Ordinal))
            {
                awaited--;
            }
            else
            {
                events.Add((message[2].Text, message[3].Text));
            }
        }

        return [.. events.OrderBy(one => one.Channel, StringComparer.Ordinal).Select(one => $"{one.Channel} {one.Name}")];
    }

    public void Dispose()
    {
        _writer.Dispose();
        _listener.Dispose();
    }
}
