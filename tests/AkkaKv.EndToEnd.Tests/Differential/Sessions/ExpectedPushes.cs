using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>
/// The pub/sub messages and cache invalidations that a standalone reference server has sent on one connection, and that the router under test must still send.
/// Messages of one channel must keep their order. Servers may merge a pipeline's invalidations, so the router must invalidate a key at least once per pipeline
/// in which the reference server did, and no more often in total.
/// </summary>
internal sealed class ExpectedPushes(SessionComparisonOptions options)
{
    private const string AllKeys = "all keys";
    private const string BrokenRedirection = "a redirection that is broken";

    private readonly Dictionary<string, Queue<string>> _messages = [];
    private readonly Dictionary<string, int> _allowed = [];
    private readonly HashSet<string> _due = [];

    /// <summary>
    /// The keys that the standalone server has invalidated since the router last invalidated the client's whole cache. The router need not send a key's first
    /// such invalidation, because the client has already dropped that key.
    /// </summary>
    private HashSet<string>? _invalidatedSinceFlush;

    /// <summary>An expected push that the router has not sent yet; null if none is missing.</summary>
    public string? Missing =>
        _messages.Values.FirstOrDefault(queue => queue.Count > 0)?.Peek() ?? _due.Select(key => $"the invalidation of {key}").FirstOrDefault();

    public static bool IsPush(RespFrame frame) => frame.Value is { Kind: RespKind.Array or RespKind.Push, Items: [{ Kind: RespKind.Bulk } kind, _, ..] }
        && kind.Text is "message" or "pmessage" or "smessage" or "invalidate" or "tracking-redir-broken";

    public void Expect(RespFrame push)
    {
        if (InvalidatedKeys(push.Value) is not { } keys)
        {
            _messages.TryAdd(SequenceOf(push), []);
            _messages[SequenceOf(push)].Enqueue(push.ToString());
            return;
        }

        foreach (string key in keys)
        {
            _allowed[key] = _allowed.GetValueOrDefault(key) + (key is AllKeys or BrokenRedirection && options.HasShards ? SessionGenerator.Tags.Length : 1);
            _due.Add(key);
        }
    }

    /// <summary>Allows the router to send one extra cache invalidation for the key.</summary>
    public void Allow(byte[] key) => _allowed[DifferentialTestCommand.Quote(key)] = _allowed.GetValueOrDefault(DifferentialTestCommand.Quote(key)) + 1;

    /// <summary>Whether the router's push was expected.</summary>
    public bool Accept(RespFrame push)
    {
        if (InvalidatedKeys(push.Value) is not { } keys)
        {
            return _messages.TryGetValue(SequenceOf(push), out Queue<string>? queue) && queue.TryDequeue(out string? next) && next == push.ToString();
        }

        if (keys is [AllKeys or BrokenRedirection] && options.Disturbance != ClusterDisturbance.None)
        {
            _invalidatedSinceFlush = [];
            _due.Clear();
            return true;
        }

        _due.ExceptWith(keys);
        return keys.All(key => (_allowed[key] = _allowed.GetValueOrDefault(key) - 1) >= 0);
    }

    /// <summary>Called when the standalone server, with which the router is compared, has finished one pipeline of the test session.</summary>
    /// <param name="invalidationsMayBeLost">Whether the pipeline may turn client tracking off before the invalidations are sent.</param>
    public void EndTurn(bool invalidationsMayBeLost) => _due.RemoveWhere(key => _invalidatedSinceFlush?.Add(key) == true || invalidationsMayBeLost);

    private static string[]? InvalidatedKeys(RespValue push) =>
        push[0].Text == "tracking-redir-broken" ? [BrokenRedirection]
        : push[0].Text != "invalidate" && push[1].Text != PushScenarios.InvalidationChannel ? null
        : push.Items[^1].IsNull ? [AllKeys]
        : [.. push.Items[^1].Items.Select(key => DifferentialTestCommand.Quote(key.Bytes))];

    /// <summary>
    /// Returns a name that is shared by all pub/sub messages that must arrive in order with this one. With several shards not all messages are ordered, because
    /// scripts and transactions publish on the shard of their keys, and different shards' messages can overtake each other.
    /// </summary>
    private string SequenceOf(RespFrame message)
    {
        IReadOnlyList<RespValue> parts = message.Value.Items;
        bool isOrdered = !options.HasShards || parts[^1].Text.StartsWith(PushScenarios.Ordered, StringComparison.Ordinal)
            || parts[^2].Text.StartsWith("__key", StringComparison.Ordinal);
        return string.Join(' ', isOrdered ? parts.SkipLast(1) : parts);
    }
}
