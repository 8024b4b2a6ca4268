using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>A request that waits for a key's lock.</summary>
internal sealed record BlockedOnLock(ClientSession Session, OwnedRequestArguments Request) : QueuedForResume(Session, Request)
{
    internal override bool IsBetweenShards => true;
}

/// <summary>
/// Keeps this shard's own requests away from locked keys. A round may already be visible at another shard, so even a read must wait until it has run here.
/// </summary>
internal sealed class LockedKeyCheck(KeyValueStore store, IReplicationControl replication, KeyLocks locks, BlockedSessions waiting, CommandEffects effects)
{
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    /// <summary>A router repeats the request until its <c>park-timeout</c>.</summary>
    public static ReadOnlySpan<byte> Stuck => "TRYAGAIN A transaction across shards waits for another shard and has locked a key; nothing was executed"u8;

    /// <summary>The state of the keys that a request needs; for EXEC, those of its transaction.</summary>
    public LockState StateOf(ClientSession session, CommandRow row, in RequestArguments request, out bool needsAll)
    {
        needsAll = false;
        if (row != KnownCommands.Exec)
        {
            return row.Has(CommandFlags.NeverQueued) ? LockState.Free : StateOfCommand(row, request, ref needsAll);
        }

        LockState state = LockState.Free;
        foreach (QueuedCommand queued in session.Transaction?.Commands ?? [])
        {
            state = KeyLocks.Worse(state, StateOfCommand(queued.Row, queued.Arguments.View, ref needsAll));
        }

        foreach (WatchedKey watched in session.Watched.Keys)
        {
            state = KeyLocks.Worse(state, locks.StateOf(watched.Key, writes: false));
        }

        return state;
    }

    /// <summary>The state of the keys that a command names.</summary>
    public LockState StateOfKeys(CommandRow row, in RequestArguments request)
    {
        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys);
        LockState state = LockState.Free;
        foreach ((int position, _) in _keys)
        {
            state = KeyLocks.Worse(state, locks.StateOf(request[position], KeyLocks.Writes(row)));
        }

        return state;
    }

    /// <summary>Whether a blocked command must not be served yet, as a BLMOVE whose destination is locked. Its key is signalled again later.</summary>
    public bool Postpones(BlockedOnKeys blocked, Database database, byte[] key)
    {
        if (replication.IsReplica || StateOfKeys(blocked.Row, blocked.Request.View) == LockState.Free)
        {
            return false;
        }

        int index = database.Index;
        locks.Wait(_ => effects.Wake(store[index], key), isForAll: false);
        return true;
    }

    /// <summary>Blocks a session until its request may be tried again.</summary>
    public BlockedOnLock Wait(ClientSession session, in RequestArguments request, bool isForAll)
    {
        var wait = new BlockedOnLock(session, new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue };
        locks.Wait(nowMs => waiting.ResumeNow(wait, nowMs), isForAll);
        return wait;
    }

    /// <summary>Keeps later rounds from the keys of a request that waits; for EXEC, from those of its transaction.</summary>
    public void Reserve(ClientSession session, CommandRow row, in RequestArguments request)
    {
        foreach (QueuedCommand queued in row == KnownCommands.Exec ? session.Transaction?.Commands ?? [] : [])
        {
            Reserve(session, queued.Row, queued.Arguments.View);
        }

        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys);
        foreach ((int position, _) in _keys)
        {
            locks.Reserve(request[position], KeyLocks.Writes(row));
        }
    }

    private LockState StateOfCommand(CommandRow row, in RequestArguments request, ref bool needsAll)
    {
        // A script that meets an undeclared key with a lock is undone, and waits then.
        if (row.FullName is not ("flushall" or "flushdb" or "swapdb"))
        {
            return StateOfKeys(row, request);
        }

        needsAll = true;
        return locks.StateOfAll(writes: true);
    }
}
