using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Storage;

/// <summary>Ends a MIGRATE: removes the keys that the target has accepted, and answers the client.</summary>
internal sealed class MigrationCompletion(
    KeyValueStore store, IReplicationControl replication, MigratingKeys migratingKeys, CommandPauseState pause, BlockedSessions waiting, CommandEffects effects)
{
    /// <summary>Completes a migration: removes the keys that the target accepted, propagates that, and replies to the client.</summary>
    public void End(RunningKeyMigration migration, MigrationResult result)
    {
        migratingKeys.Release(migration);

        // MIGRATE must not remove the sent keys if this server has become a replica meanwhile, or is about to become one in a failover.
        bool failsOver = !migration.KeepsKeys && (replication.IsReplica || pause.IsForFailover || pause.IsForShutdown);
        bool changed = !migration.KeepsKeys && !failsOver && RemoveAcceptedKeys(migration, result);
        waiting.EndMigration(migration, reply => Answer(reply, migration, result, changed, failsOver));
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
        Database database = store[migration.DatabaseIndex];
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
        effects.KeyChanged(by: null, database, key);
        effects.Notify(KeyspaceEvents.Generic, "del"u8, key, database);
    }

    /// <summary>Propagates the removal of the keys that MIGRATE has moved as one DEL command.</summary>
    private void Propagate(Database database, List<byte[]> removed)
    {
        if (removed.Count == 0)
        {
            return;
        }

        effects.CountChanges(removed.Count);
        effects.Propagate(database.Index, removed.Count + 1);
        effects.PropagateArgument("DEL"u8);
        foreach (byte[] key in removed)
        {
            effects.PropagateArgument(key);
        }

        effects.Flush();
    }
}
