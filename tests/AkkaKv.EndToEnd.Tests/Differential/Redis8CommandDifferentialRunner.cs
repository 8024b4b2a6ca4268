using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Runs commands one by one on Redis 8.8 or Valkey and on our engine, and compares replies and keyspace events. At the end the peer's replication stream and
/// ours must each give a replica the data that our master has.
/// </summary>
/// <param name="redis">The real Redis or Valkey server to compare with.</param>
/// <param name="respVersion">The RESP version, 2 or 3.</param>
/// <param name="letters">The value of notify-keyspace-events.</param>
internal sealed class Redis8CommandDifferentialRunner(ReferenceRedisServer redis, int respVersion, string letters) : IDisposable
{
    private const string Marker = "~marker~";

    /// <summary>Command names and options that must not appear in AkkaKv's replication stream, because Redis 7.0 does not understand them.</summary>
    private static readonly string[] NewerWords = ["HSETEX", "HGETEX", "HGETDEL", "MSETEX", "DELEX", "DELIFEQ", "INCREX", "IFEQ", "IFNE", "IFDEQ", "IFDNE"];

    private readonly RawConnection _control = redis.Connect();
    private readonly ReplicationTap _tap = new(redis);

    /// <summary>Runs the requests on both servers, and describes the first difference; null if there is none.</summary>
    public string? Difference(IReadOnlyList<DifferentialTestCommand> requests)
    {
        _control.Ask("FLUSHALL");
        _control.Ask("CONFIG", "SET", "notify-keyspace-events", letters);
        _tap.Skip(_control, database: 15, "~begin~");
        using RawConnection listener = redis.Connect();
        using RawConnection client = redis.Connect();
        listener.Ask("PSUBSCRIBE", "*");
        client.Ask("HELLO", $"{respVersion}");
        List<byte[]> replies = client.Execute(
            [.. requests.SelectMany(request => (DifferentialTestCommand[])[request, DifferentialTestCommand.Of("PUBLISH", Marker, "")])]);
        List<DifferentialTestCommand> stream = [.. _tap.ReadUntil(_control, "~end~").Where(command => command.Name != "PUBLISH")];

        using TestNode node = Node();
        node.Do("CONFIG", "SET", "notify-keyspace-events", letters);
        node.Do("HELLO", $"{respVersion}");
        TestClient ourListener = node.Connect();
        ourListener.Do("PSUBSCRIBE", "*");
        for (int i = 0; i < requests.Count; i++)
        {
            byte[] reply = Execute(node, node.Client, requests[i]);
            string theirs = string.Join(' ', Events(listener));
            string ours = string.Join(' ', ourListener.Received().Select(Show));
            if (!IsSame(requests[i], replies[2 * i], reply) || theirs != ours)
            {
                return $"{requests[i]}\n  peer:   {DifferentialTestCommand.Quote(replies[2 * i])} {theirs}\n  akkakv: "
                    + $"{DifferentialTestCommand.Quote(reply)} {ours}";
            }
        }

        List<DifferentialTestCommand> ourStream = PropagatedCommands.Parse(node.Replication.TakeStream());
        return ourStream.Find(command =>
            command.Arguments.Any(word => NewerWords.Contains(Encoding.Latin1.GetString(word), StringComparer.OrdinalIgnoreCase))) is { } newer
            ? $"{newer} is propagated"
            : ReplayDifference(node, stream, "the peer's") ?? ReplayDifference(node, ourStream, "our");
    }

    public void Dispose()
    {
        _tap.Dispose();
        _control.Dispose();
    }

    private static IEnumerable<string> Events(RawConnection listener)
    {
        while (true)
        {
            int position = 0;
            Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(listener.ReadReply(), ref position, out RespValue message));
            if (message[2].Text == Marker)
            {
                yield break;
            }

            yield return Show(message);
        }
    }

    private static string Show(RespValue message) =>
        $"{DifferentialTestCommand.Quote(message[2].Bytes.ToArray())}={DifferentialTestCommand.Quote(message[3].Bytes.ToArray())}";

    private static byte[] Execute(TestNode node, TestClient client, DifferentialTestCommand request)
    {
        OutputBuffer encoded = new();
        request.WriteTo(encoded);
        byte[] bytes = encoded.ToArray();
        RequestBatch batch = new();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _));
        node.Engine.Execute(client.Session, batch[0], node.NowMs);
        byte[] reply = client.Session.Output.ToArray();
        client.Session.Output.Clear();
        return reply;
    }

    /// <summary>
    /// Describes every key with its value and field expiries. For a key's own expiry only its presence is shown, as in DEBUG DIGEST, because the servers'
    /// clocks differ.
    /// </summary>
    private static string Data(TestNode node)
    {
        StringBuilder data = new(node.Line("DEBUG DIGEST"));
        node.Line("SELECT 0");
        foreach (string key in node.Do("KEYS", "*").Items.Select(key => Encoding.Latin1.GetString(key.Bytes)).Order(StringComparer.Ordinal))
        {
            data.Append(' ').Append(key).Append(node.Ask("HPEXPIRETIME", key, "FIELDS", "5", "f0", "1", "f2", "3", "f4").Split("WRONGTYPE")[0]);
        }

        return data.ToString();
    }

    /// <summary>Compares two replies, allowing for Valkey's error texts, which differ from Redis's and ours.</summary>
    private bool IsSame(DifferentialTestCommand request, byte[] expected, byte[] actual) =>
        ReplyComparison.Same(request, expected, actual) || (redis.Peer == ReferenceServer.Valkey && expected[0] == '-' && actual[0] == '-');

    private TestNode Node() => new(new ServerSettings { RedisVersion = redis.Peer.Version }) { NowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() };

    private string? ReplayDifference(TestNode master, List<DifferentialTestCommand> stream, string whose)
    {
        using TestNode replica = Node();
        replica.Replication.IsReplica = true;
        TestClient link = replica.Connect();
        link.Session.Kind = SessionKind.Master;
        foreach (DifferentialTestCommand command in stream)
        {
            int errors = link.Session.Reply.ErrorCount;
            Execute(replica, link, command);
            if (link.Session.Reply.ErrorCount != errors)
            {
                return $"{command} of {whose} stream fails";
            }
        }

        (string expected, string actual) = (Data(master), Data(replica));
        return expected == actual
            ? null
            : $"{whose} stream gives other data:\n  master:  {expected}\n  replica: {actual}\n  {string.Join("\n  ", stream.TakeLast(8))}";
    }
}
