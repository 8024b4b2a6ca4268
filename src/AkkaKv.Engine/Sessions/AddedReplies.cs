namespace AkkaKv.Engine.Sessions;

/// <summary>
/// Counts the unsent reply bytes that queries add beyond the stored data: empty buckets, repeated values and the results of searches. They belong to
/// the memory for queries, so they count against the session's next query and evict no keys.
/// </summary>
internal sealed class AddedReplies
{
    /// <summary>So few bytes are not worth tracking.</summary>
    public const long SmallBytes = 64 * 1024;

    private const long PipelinedBytes = 1024 * 1024;

    private readonly HashSet<ClientSession> _sessions = [];

    /// <summary>The most bytes that are exempt from maxmemory. Without a limit, clients that do not read could exhaust the machine.</summary>
    public long ExemptBytesMax { get; set; }

    /// <summary>
    /// What a command may add regardless of the commands before it. A pipeline gets more, because the server decides when its replies are sent, and a router's
    /// clients share one.
    /// </summary>
    public static long OrdinaryBytes(bool isInTransaction) => isInTransaction ? SmallBytes : PipelinedBytes;

    /// <summary>Lowers a session's count to the bytes that are still unsent.</summary>
    public static void ForgetSent(ClientSession session) => session.AddedReplyBytes = CountUnsent(session);

    public void Add(ClientSession session, long bytes)
    {
        session.AddedReplyBytes += bytes;
        if (session.AddedReplyBytes > SmallBytes && session.Census is not null && _sessions.Add(session))
        {
            _sessions.RemoveWhere(IsDone);
        }
    }

    /// <summary>The bytes of all sessions for which no key is evicted.</summary>
    public long CountExemptBytes()
    {
        if (_sessions.Count == 0)
        {
            return 0;
        }

        _sessions.RemoveWhere(IsDone);
        long bytes = 0;
        foreach (ClientSession session in _sessions)
        {
            ForgetSent(session);
            bytes += session.AddedReplyBytes;
        }

        return Math.Min(bytes, ExemptBytesMax);
    }

    private static bool IsDone(ClientSession session) => session.Census is null || CountUnsent(session) <= SmallBytes;

    private static long CountUnsent(ClientSession session) => Math.Min(session.AddedReplyBytes, session.Output.Length + session.Host.Buffers.Unsent);
}
