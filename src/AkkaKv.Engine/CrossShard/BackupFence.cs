using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Gives a backup a moment at which no round is half done. From CHECKPOINT SETTLE until CHECKPOINT MARK no round that writes gets new locks here, and SETTLE
/// is answered when the others are over. If all masters have answered before the first MARK, each round lies before all marks or after all.
/// </summary>
/// <remarks>New rounds are refused and repeated. If they waited, they would keep their locks at other shards, for which the backup waits.</remarks>
internal sealed class BackupFence(CommandEngine engine, CrossShardTransactions parts)
{
    /// <summary>A backup discards a mark that takes more than 2 s.</summary>
    private const long FenceMaxMs = 2_500;

    private const long SettleMaxMs = 500;
    private const long BusyForMs = 5_000;

    /// <summary>When each backup's session set its fence, in monotonic milliseconds.</summary>
    private readonly Dictionary<ClientSession, long> _sinceMs = [];
    private long _busyUntilMs = long.MinValue;

    private bool IsSettled => !parts.Locks.All.Any(held => held.Writes) && !parts.Coordinator.HasUnannounced;

    /// <summary>Whether a round that writes may take locks.</summary>
    public bool Admits()
    {
        _busyUntilMs = parts.MonotonicMs + BusyForMs;
        return _sinceMs.Count == 0 || _sinceMs.Values.All(sinceMs => parts.MonotonicMs - sinceMs >= FenceMaxMs);
    }

    /// <summary>Replies 1 if the shard has had rounds lately, 0 if not, and -1 if one does not end.</summary>
    public void Settle(CommandContext context)
    {
        ClientSession session = context.Session;
        if (!_sinceMs.TryGetValue(session, out long sinceMs) || parts.MonotonicMs - sinceMs >= FenceMaxMs)
        {
            _sinceMs[session] = sinceMs = parts.MonotonicMs;
        }

        if (IsSettled || parts.Peers is null)
        {
            context.Reply.Integer(parts.MonotonicMs < _busyUntilMs ? 1 : 0);
        }
        else if (parts.MonotonicMs - sinceMs >= SettleMaxMs)
        {
            Lift(session);
            context.Reply.Integer(-1);
        }
        else
        {
            var wait = new BlockedOnLock(session, new OwnedRequestArguments(context.Args)) { DeadlineMs = long.MaxValue };
            parts.Peers.Later(1, () => engine.Waiting.ResumeNow(wait, parts.UnixMs));
            context.Block(wait);
        }
    }

    public void Lift(ClientSession session) => _sinceMs.Remove(session);
}
