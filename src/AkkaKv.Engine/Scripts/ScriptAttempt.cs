using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Scripts;

/// <summary>
/// Discards the run of a request whose script reaches an undeclared key of another shard. A request whose declared keys are all here runs in place, and can be
/// discarded only until its first effect. An <see cref="ITentativeRun"/> can always be discarded.
/// </summary>
internal sealed class ScriptAttempt(KeyValueStore store, RunningRequest running, ShardScope scope)
{
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    // The request that is running in place: its transaction, where its reply begins, and what it has missed.
    private Transaction? _transaction;
    private long _replyStart;
    private UndeclaredKeys? _missed;

    /// <summary>The reply to a call of a run that is being discarded. No client sees it.</summary>
    public static ReadOnlySpan<byte> DiscardedReply => "-ERR The script begins again\r\n"u8;

    /// <summary>The run on copies that is in progress.</summary>
    public ITentativeRun? Tentative { get; set; }

    /// <summary>Whether a request is running in place, and none of its scripts has had an effect yet.</summary>
    public bool MayDiscard { get; set; }

    public bool IsDiscarded => _missed is not null || Tentative is { IsDiscarded: true };

    /// <summary>Whether the running script must end at once.</summary>
    public bool MustStop => _missed is not null || Tentative is { MustStop: true };

    /// <summary>The keys of other shards that the request which runs in place has reached; null if none.</summary>
    public UndeclaredKeys? Missed => _missed;

    /// <summary>Lets the session's request be discarded until its first effect.</summary>
    public void BeginInPlace(ClientSession session) => (MayDiscard, _transaction, _replyStart) = (true, session.Transaction, session.Output.Length);

    public void EndInPlace() => (MayDiscard, _transaction, _missed) = (false, null, null);

    /// <summary>After a refused call: discards the request if it runs in place, has had no effect, and the call has keys of other shards.</summary>
    public bool TryDiscard(CommandRow row, in RequestArguments request, int database)
    {
        // A node that has no slot map yet cannot tell which shards to involve, so the refusal stands.
        if (scope.Cluster?.NewestMap is null)
        {
            return false;
        }

        if (!MayDiscard || _transaction?.Commands.Take(running.QueuedIndex).All(queued => HasNoEffect(queued.Row)) == false)
        {
            return false;
        }

        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys, withChannels: true);
        foreach ((int position, _) in _keys)
        {
            if (!scope.Owns(request[position]))
            {
                (_missed ??= new UndeclaredKeys()).Keys.Add(request[position].ToArray());
            }
        }

        _missed?.Databases.UnionWith(CommandDatabases.Of(row, request, database, store.DatabaseCount));
        return _missed is not null;
    }

    /// <summary>Called after each command of a transaction. If the transaction is discarded, takes its replies back and returns true.</summary>
    public bool EndsTransaction(ClientSession session)
    {
        if (_missed is not null)
        {
            session.Output.Truncate(_replyStart);
        }

        return _missed is not null;
    }

    /// <summary>The effects of scripts end <see cref="MayDiscard"/>.</summary>
    private static bool HasNoEffect(CommandRow row) => row.IsPlainRead || row.Has(CommandFlags.RunsScript) || row.Name is "select" or "unwatch";
}
