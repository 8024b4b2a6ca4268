using AkkaKv.Backup.Servers;
using AkkaKv.Cluster;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// Pauses writes on one master of a copy's source cluster. Its calls cannot be cancelled, so that no CLIENT PAUSE is still in flight when the pause is ended.
/// </summary>
internal sealed class PausedMaster(JobEventLoop loop, ShardMaster master, ServerConnection connection) : IDisposable
{
    /// <summary>How long writes on the copy's source cluster stay paused if the copying process dies.</summary>
    public const long LeaseMs = 10_000;

    private string? _replicationId;
    private long _pausedUntilMs = long.MaxValue;
    private bool _mayKill = true;

    public SlotSet Slots => master.Slots;

    /// <summary>The master's replication offset when the write pause was last renewed.</summary>
    public long Offset { get; private set; }

    /// <summary>Whether sentinels publish their hello messages on this master.</summary>
    public bool HasSentinels { get; private set; }

    /// <summary>Begins or extends the write pause on the master. Throws a transient failure if the pause may have lapsed since the last renewal.</summary>
    public async Task RenewAsync()
    {
        var sentAtMs = loop.NowMs;
        await RequireAsync("CLIENT", "PAUSE", $"{LeaseMs}", "WRITE");
        await ConfirmAsync(sentAtMs + LeaseMs);
        await UnblockSentinelsAsync();
    }

    /// <summary>Sets when the master's write pause ends. CLIENT PAUSE alone never shortens a pause.</summary>
    public async Task EndAfterAsync(long lengthMs)
    {
        await RequireAsync("MULTI");
        await RequireAsync("CLIENT", "UNPAUSE");
        await RequireAsync("CLIENT", "PAUSE", $"{lengthMs}", "WRITE");
        if ((await connection.RequireAsync(["EXEC"], CancellationToken.None)).Items.FirstOrDefault(reply => reply.IsError) is { } error)
        {
            throw connection.Refusal("CLIENT PAUSE", error.Text);
        }

        await ConfirmAsync(long.MaxValue);
    }

    /// <summary>Ends the master's write pause. Uses a new connection, because the one that started the pause may have failed.</summary>
    public async Task EndAsync(LiveCopyClusterReader source)
    {
        try
        {
            using var fresh = await source.ConnectAsync(master.Address, CancellationToken.None);
            await fresh.RequireAsync(["CLIENT", "UNPAUSE"], CancellationToken.None);
        }
        catch (BackupException e)
        {
            loop.Log.Warning("If {0} is paused, that will last until its timeout, or until you send CLIENT UNPAUSE: {1}", master.Address, e.Message);
        }
    }

    /// <summary>
    /// Disconnects the sentinels that are blocked by the write pause. The pause blocks a sentinel's PUBLISH and the PINGs queued behind it, so the sentinel
    /// would consider the master down and fail over. After reconnecting, it sends PING first and gets a reply.
    /// </summary>
    public async Task UnblockSentinelsAsync()
    {
        if (!_mayKill)
        {
            return;
        }

        try
        {
            HasSentinels = HasSentinels
                || (await connection.RequireAsync(["PUBSUB", "NUMSUB", RedisSentinelHello.Channel], CancellationToken.None)).Items is [_, { Integer: > 0 }];
            if (!HasSentinels)
            {
                return;
            }

            var clients = await connection.RequireAsync(["CLIENT", "LIST", "TYPE", "normal"], CancellationToken.None);
            foreach (var client in clients.Text.Split('\n')
                .Where(line => SentinelIdentity.ClusterIdOf(Field(line, "name=")) is not null && Field(line, "flags=").Contains('b')))
            {
                await RequireAsync("CLIENT", "KILL", "ID", Field(client, "id="));
            }
        }
        catch (BackupException e) when (!e.IsTransient)
        {
            _mayKill = false;
            loop.Log.Warning("If Redis Sentinels watch the source, the pause may make them fail over. "
                + "Grant +pubsub|numsub +client|list +client|kill to prevent that. {0}", e.Message);
        }
    }

    public void Dispose() => connection.Dispose();

    private static string Field(string client, string prefix) =>
        client.Split(' ').FirstOrDefault(field => field.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..] ?? "";

    private async Task RequireAsync(params string[] words) => await connection.RequireAsync(words, CancellationToken.None);

    private async Task ConfirmAsync(long pausedUntilMs)
    {
        var info = await LiveCopyClusterReader.AskMasterAsync(connection, CancellationToken.None);
        if (loop.NowMs >= _pausedUntilMs || info["master_replid"] != (_replicationId ??= info["master_replid"]))
        {
            throw new BackupException(BackupFailureKind.Unreachable, $"The pause of {master.Address} was interrupted");
        }

        (_pausedUntilMs, Offset) = (pausedUntilMs, (long)info.Number("master_repl_offset"));
    }
}
