using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Migrations;

/// <summary>
/// The keys that MIGRATE is sending to other servers. Redis blocks the whole server for MIGRATE; here only writes that name such a key wait, so that none is
/// lost. Changes that do not name their keys (scripts, FLUSHALL, expiry) do not wait; a key changed that way is not removed at the end.
/// </summary>
/// <remarks>While no MIGRATE is running, checking for migrating keys costs one comparison.</remarks>
internal sealed class MigratingKeys
{
    private readonly CommandEngine _engine;
    private readonly Dictionary<byte[], MigratingKey>[] _byDatabase;
    private readonly List<(int Position, KeySpec Spec)> _found = [];
    private int _count;

    public MigratingKeys(CommandEngine engine)
    {
        _engine = engine;
        _byDatabase = new Dictionary<byte[], MigratingKey>[engine.Store.DatabaseCount];
        for (int i = 0; i < _byDatabase.Length; i++)
        {
            _byDatabase[i] = new Dictionary<byte[], MigratingKey>(ByteKeyComparer.Instance);
        }
    }

    /// <summary>Whether MIGRATE is currently moving any key to another server.</summary>
    public bool Any => _count > 0;

    /// <summary>
    /// Makes writes to the keys of <paramref name="migration"/> wait until the MIGRATE has finished. Does nothing for MIGRATE with COPY, which does not delete
    /// the keys.
    /// </summary>
    public void Add(RunningKeyMigration migration)
    {
        if (migration.KeepsKeys)
        {
            return;
        }

        foreach (MigratingKey key in migration.Keys)
        {
            // If MIGRATE names a key twice, the key is sent twice but registered as migrating only once.
            _count += _byDatabase[migration.DatabaseIndex].TryAdd(key.Name, key) ? 1 : 0;
        }
    }

    /// <summary>Marks a migrating key as changed.</summary>
    public void Touch(Database database, ReadOnlySpan<byte> key)
    {
        if (_count > 0 && _byDatabase[database.Index].GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out MigratingKey? migrating))
        {
            migrating.IsChanged = true;
        }
    }

    /// <summary>Marks all migrating keys of a flushed or swapped database as changed.</summary>
    public void TouchAll(Database database)
    {
        foreach (MigratingKey key in _byDatabase[database.Index].Values)
        {
            key.IsChanged = true;
        }
    }

    /// <summary>Whether a write command must wait because it names a key that MIGRATE is sending to another server.</summary>
    public bool BlocksWrite(ClientSession session, CommandRow row, in RequestArguments request)
    {
        if (session.Transaction is { } transaction)
        {
            return row == _engine.ExecRow && transaction.Commands.Any(queued => HasMigratingKey(session, queued.Row, queued.Arguments.View));
        }

        return HasMigratingKey(session, row, request);
    }

    /// <summary>Completes a migration: removes the keys that the target accepted, propagates that, and replies to the client.</summary>
    public void End(RunningKeyMigration migration, MigrationResult result)
    {
        Dictionary<byte[], MigratingKey> guarded = _byDatabase[migration.DatabaseIndex];
        if (!migration.KeepsKeys)
        {
            foreach (MigratingKey key in migration.Keys)
            {
                _count -= guarded.Remove(key.Name) ? 1 : 0;
            }
        }

        // MIGRATE must not remove the sent keys if this server has become a replica meanwhile, or is about to become one in a failover.
        bool failsOver = !migration.KeepsKeys && (_engine.Replication.IsReplica || _engine.Pause.IsForFailover || _engine.Pause.IsForShutdown);
        bool changed = !migration.KeepsKeys && !failsOver && RemoveAcceptedKeys(migration, result);
        _engine.Waiting.EndMigration(migration, reply => Answer(reply, migration, result, changed, failsOver));
    }

    private static void Answer(ReplyWriter reply, RunningKeyMigration migration, MigrationResult result, bool changed, bool failsOver)
    {
        if (FirstError(migration, result) is { } error)
        {
            reply.Error("ERR Target instance replied with error: " + error[1..]);
        }
        else if (result.Failure != MigrationFailure.None)
        {
            reply.Error(MigrationErrors.Of(result.Failure));
        }
        else if (failsOver)
        {
            reply.Error(MigrationErrors.FailoverStarted);
        }
        else if (changed)
        {
            reply.Error(MigrationErrors.Changed);
        }
        else
        {
            reply.Ok();
        }
    }

    /// <summary>
    /// Returns the first error that MIGRATE's target server replied with, or null. As in Redis, an error reply to AUTH is reported only if the reply for at
    /// least one key has also arrived.
    /// </summary>
    private static string? FirstError(RunningKeyMigration migration, MigrationResult result) =>
        result.Replies.Count <= migration.SetupReplyCount ? null : result.Replies.FirstOrDefault(reply => reply.StartsWith('-'));

    /// <summary>Removes the migrated keys that the target has accepted. Returns whether any key must stay because it was changed meanwhile.</summary>
    private bool RemoveAcceptedKeys(RunningKeyMigration migration, MigrationResult result)
    {
        IReadOnlyList<string> replies = result.Replies;
        if (replies.Take(migration.SetupReplyCount).Any(reply => reply.StartsWith('-')))
        {
            return false;
        }

        bool changed = false;
        var removed = new List<byte[]>();
        Database database = _engine.Store[migration.DatabaseIndex];
        for (int i = migration.SetupReplyCount; i < replies.Count; i++)
        {
            MigratingKey key = migration.Keys[i - migration.SetupReplyCount];
            if (replies[i].StartsWith('-') || !database.Find(key.Name).Exists)
            {
                continue;
            }

            if (key.IsChanged)
            {
                changed = true;
                continue;
            }

            Remove(database, key.Name);
            removed.Add(key.Name);
        }

        Propagate(database, removed);
        return changed;
    }

    private void Remove(Database database, byte[] key)
    {
        database.Remove(key);
        _engine.KeyChanges.KeyChanged(by: null, database, key);
        KeyspaceEvents published = _engine.Settings.NotifyKeyspaceEvents;
        if ((published & KeyspaceEvents.Generic) != 0)
        {
            _engine.PubSub.PublishKeyspaceEvent(published, "del"u8, key, database.Index);
        }
    }

    /// <summary>Propagates the removal of the keys that MIGRATE has moved as one DEL command.</summary>
    private void Propagate(Database database, List<byte[]> removed)
    {
        if (removed.Count == 0)
        {
            return;
        }

        WriteCommandPropagator propagation = _engine.Propagation;
        propagation.Changes += removed.Count;
        propagation.Add(database.Index, removed.Count + 1);
        propagation.AddArgument("DEL"u8);
        foreach (byte[] key in removed)
        {
            propagation.AddArgument(key);
        }

        propagation.Flush();
    }

    private bool HasMigratingKey(ClientSession session, CommandRow row, in RequestArguments request)
    {
        _found.Clear();
        CommandKeyExtractor.TryFind(row, request, _found);
        var guarded = _byDatabase[session.DatabaseIndex].GetAlternateLookup<ReadOnlySpan<byte>>();
        foreach ((int position, _) in _found)
        {
            if (guarded.ContainsKey(request[position]))
            {
                return true;
            }
        }

        return false;
    }
}
