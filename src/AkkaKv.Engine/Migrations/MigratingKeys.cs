using AkkaKv.Definitions.Table;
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
    private readonly Dictionary<byte[], MigratingKey>[] _byDatabase;
    private readonly List<(int Position, KeySpec Spec)> _found = [];
    private int _count;

    public MigratingKeys(int databaseCount)
    {
        _byDatabase = new Dictionary<byte[], MigratingKey>[databaseCount];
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
            return row == KnownCommands.Exec && transaction.Commands.Any(queued => HasMigratingKey(session, queued.Row, queued.Arguments.View));
        }

        return HasMigratingKey(session, row, request);
    }

    /// <summary>Lets clients write the keys of a finished migration again.</summary>
    public void Release(RunningKeyMigration migration)
    {
        Dictionary<byte[], MigratingKey> guarded = _byDatabase[migration.DatabaseIndex];
        if (!migration.KeepsKeys)
        {
            foreach (MigratingKey key in migration.Keys)
            {
                _count -= guarded.Remove(key.Name) ? 1 : 0;
            }
        }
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
