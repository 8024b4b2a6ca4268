using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Gives a backup a moment at which no round is half done. From CHECKPOINT SETTLE until CHECKPOINT MARK no round that writes gets new locks here, and SETTLE
/// is answered when the others are over. If all masters have answered before the first MARK, each round lies before all marks or after all.
/// </summary>
/// <remarks>New rounds are refused and repeated. If they waited, they would keep their locks at other shards, for which the backup waits.</remarks>
internal sealed class BackupFence(IServerControl server, OtherShards otherShards, KeyLocks locks, BlockedSessions waiting)
{
    /// <summary>A backup discards a mark that takes more than 2 s.</summary>
    private const long FenceMaxMs = 2_500;

    private const long SettleMaxMs = 500;
    private const long BusyForMs = 5_000;

    /// <summary>When each backup's session set its fence, in monotonic milliseconds.</summary>
    private readonly Dictionary<ClientSession, long> _sinceMs = [];
    private long _busyUntilMs = long.MinValue;

    /// <summary>Whether a round that writes may take locks.</summary>
    public bool Admits()
    {
        _busyUntilMs = server.MonotonicMs + BusyForMs;
        return _sinceMs.Count == 0 || _sinceMs.Values.All(sinceMs => server.MonotonicMs - sinceMs >= FenceMaxMs);
    }

    /// <summary>Replies 1 if the shard has had rounds lately, 0 if not, and -1 if one does not end.</summary>
    public void Settle(CommandContext context, bool hasUnannouncedRounds)
    {
        ClientSession session = context.Session;
        if (!_sinceMs.TryGetValue(session, out long sinceMs) || server.MonotonicMs - sinceMs >= FenceMaxMs)
        {
            _sinceMs[session] = sinceMs = server.MonotonicMs;
        }

        if (IsSettled(hasUnannouncedRounds) || otherShards.Peers is null)
        {
            context.Reply.Integer(server.MonotonicMs < _busyUntilMs ? 1 : 0);
        }
        else if (server.MonotonicMs - sinceMs >= SettleMaxMs)
        {
            Lift(session);
            context.Reply.Integer(-1);
        }
        else
        {
            var wait = new BlockedOnLock(session, new OwnedRequestArguments(context.Args)) { DeadlineMs = long.MaxValue };
            otherShards.Peers.Later(1, () => waiting.ResumeNow(wait, server.UnixMs));
            context.Block(wait);
        }
    }

    public void Lift(ClientSession session) => _sinceMs.Remove(session);

    private bool IsSettled(bool hasUnannouncedRounds) => !locks.All.Any(held => held.Writes) && !hasUnannouncedRounds;
}
