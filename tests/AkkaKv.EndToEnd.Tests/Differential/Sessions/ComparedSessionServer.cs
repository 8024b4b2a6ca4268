using System.Globalization;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>
/// One of the two servers whose replies a differential test compares, with an extra connection that the test uses to prepare and inspect that server.
/// </summary>
internal sealed class ComparedSessionServer(ISessionTestServer server, SessionComparisonOptions options) : IDisposable
{
    private const int DatabasesUsed = 4;

    private static readonly Dictionary<string, string[]> Readers = new()
    {
        ["string"] = ["GET"],
        ["list"] = ["LRANGE", "0", "-1"],
        ["set"] = ["SMEMBERS"],
        ["zset"] = ["ZRANGE", "0", "-1", "WITHSCORES"],
        ["hash"] = ["HGETALL"],
        ["stream"] = ["XRANGE", "-", "+"],
    };

    public ISessionTestServer Server => server;

    public ClientIdTranslator Ids { get; } = new();

    /// <summary>Whether a client has removed the default user's password.</summary>
    public bool HasLostPassword { get; set; }

    public SessionConnection Observer { get; } = new(server);

    /// <summary>
    /// Resets the settings, users, data, scripts and functions that earlier test sessions left on the server. Returns a description of the first failure, or
    /// null.
    /// </summary>
    public string? Clear()
    {
        Ask([.. (options.Password is { } password ? [password] : LoginScenarios.DefaultPasswords).Select(known => $"AUTH {known}")]);
        string[] orders =
        [
            "CONFIG SET notify-keyspace-events  maxmemory-samples 5", "ACL DELUSER alice bob", "FLUSHALL", "SCRIPT FLUSH", "FUNCTION FLUSH",
            .. options.Password is null ? ["CONFIG SET requirepass "] : Array.Empty<string>(),
        ];
        List<RespFrame> replies = Ask(orders);
        return replies.Count < orders.Length ? "no reply" : replies.Find(reply => reply.Value.IsError)?.ToString();
    }

    /// <summary>Waits until a standalone server has executed all requests sent so far, and has sent all the replies and messages that they cause.</summary>
    public void CatchUp()
    {
        // Ping twice: the first reply may be sent in the same round of the server's event loop as other clients' replies, and before them.
        Ask("PING");
        Ask("PING");
    }

    /// <summary>
    /// Summarises the server's clients, subscriptions and keys. The test uses this to tell when the server has noticed a closed connection or a blocked client,
    /// since neither produces a reply.
    /// </summary>
    public string ObservedState()
    {
        List<RespFrame> replies = Ask(
            "INFO clients", $"CLIENT LIST ID {string.Join(' ', Ids.All.Append(int.MaxValue).Select(id => id.ToString(CultureInfo.InvariantCulture)))}",
            $"PUBSUB NUMSUB {string.Join(' ', PushScenarios.Channels)}", $"PUBSUB SHARDNUMSUB {string.Join(' ', PushScenarios.ShardChannels)}",
            "PUBSUB NUMPAT", "DBSIZE",
            $"MGET {string.Join(' ', LoginScenarios.LastWords)}");
        return replies is [var info, var clients, .. var others]
            ? $"{info.Text.Split("\r\n").FirstOrDefault(line => line.StartsWith("blocked_clients:", StringComparison.Ordinal))}, "
                + $"{clients.Value.Text.Count(character => character == '\n')} known clients, {string.Join(", ", others)}"
            : "no reply";
    }

    /// <summary>Builds the requests that read every key on the server under test, with its value and expiry time.</summary>
    public List<DifferentialTestCommand> ReadsOfAllData()
    {
        List<DifferentialTestCommand> reads = [];
        for (int database = 0; database < DatabasesUsed; database++)
        {
            byte[][] keys = [.. Ask($"SELECT {database}", "KEYS *")[1].Value.Items.Select(key => key.Bytes)];
            List<RespFrame> types = Observer.Ask([.. keys.Select(key => With(["TYPE"], key))]);
            reads.AddRange(SessionStep.Of($"SELECT {database}", "KEYS *", "DBSIZE").Requests);
            reads.AddRange(keys.Zip(types).SelectMany(pair => new[] { With(Readers[pair.Second.Value.Text], pair.First), With(["PEXPIRETIME"], pair.First) }));
        }

        return reads;
    }

    /// <summary>The keys that a whole scan of the first database finds.</summary>
    public string ScannedKeys()
    {
        SortedSet<string> keys = new(StringComparer.Ordinal);
        string cursor = "0";
        do
        {
            if (Ask("SELECT 0", $"SCAN {cursor} COUNT 20") is not [_, { Value.Items: [var next, var found] }])
            {
                return "no reply";
            }

            keys.UnionWith(found.Items.Select(key => DifferentialTestCommand.Quote(key.Bytes)));
            cursor = next.Text;
        }
        while (cursor != "0");
        return string.Join(' ', keys);
    }

    public void Dispose() => Observer.Dispose();

    private static DifferentialTestCommand With(string[] reader, byte[] key)
    {
        byte[][] arguments = DifferentialTestCommand.Of(reader).Arguments;
        return new DifferentialTestCommand([arguments[0], key, .. arguments.Skip(1)]);
    }

    private List<RespFrame> Ask(params string[] lines) => Observer.Ask(SessionStep.Of(lines).Requests);
}
