using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// The fields that the running command has changed in the hash at argument 1, stored as argument indexes. They are used for field-level keyspace events and for
/// the propagated commands.
/// </summary>
internal sealed class ChangedHashFieldTracker(CommandContext context)
{
    /// <summary>The largest capacity at which the list of changed hash fields is reused for the next command instead of being released.</summary>
    private const int RetainedCapacityMax = 4096;

    /// <summary>An expiry time in the year 3084, which both Redis and Valkey accept for a hash field.</summary>
    private const long DistantExpiryMs = 1L << 45;

    private List<int> _arguments = [];

    public int Count => _arguments.Count;

    /// <summary>Clears the list of hash fields that the previous command changed.</summary>
    public ChangedHashFieldTracker Begin()
    {
        _arguments.Clear();
        if (_arguments.Capacity > RetainedCapacityMax)
        {
            _arguments = [];
        }

        return this;
    }

    /// <summary>Resets the list of changed hash fields to just the field at the given argument index.</summary>
    public ChangedHashFieldTracker ResetTo(int argument)
    {
        Begin().Add(argument);
        return this;
    }

    public void Add(int argument) => _arguments.Add(argument);

    /// <summary>Publishes a hash keyspace event; the field-level channels also get the changed fields' names.</summary>
    public void Notify(ReadOnlySpan<byte> name)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        context.NotifyKeyspaceEvent(KeyspaceEvents.Hash, name, key);
        if (context.Effects.WantsFieldEvents)
        {
            context.Effects.NotifyFields(name, key, _arguments.ConvertAll(argument => context.Args[argument].ToArray()), context.Database);
        }
    }

    /// <summary>Publishes the same events for fields that are not among the command's arguments.</summary>
    public void Notify(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, List<byte[]> fields)
    {
        context.NotifyKeyspaceEvent(KeyspaceEvents.Hash, name, key);
        if (context.Effects.WantsFieldEvents)
        {
            context.Effects.NotifyFields(name, key, fields, context.Database);
        }
    }

    /// <summary>
    /// Finishes a command that removed hash fields: signals the change, publishes the keyspace events, and deletes the key if the hash is now empty.
    /// </summary>
    public void EndRemoval(bool isEmptied)
    {
        End("hdel"u8);
        if (isEmptied)
        {
            context.RemoveEmptied(context.Args[1]);
        }
    }

    /// <summary>Finishes a command that has changed hash fields, and counts each field as one change to the data set.</summary>
    public void End(ReadOnlySpan<byte> name)
    {
        context.SignalModified(context.Args[1]);
        context.SignalChanged(Count - 1);
        Notify(name);
    }

    /// <summary>Propagates HDEL key field….</summary>
    public void PropagateRemoval()
    {
        BeginCommand("HDEL"u8, Count);
        PropagateFields();
    }

    /// <summary>Propagates HPEXPIREAT key time [condition] FIELDS n field….</summary>
    public void PropagateExpiry(long expireAtMs, ReadOnlySpan<byte> condition = default)
    {
        BeginCommand("HPEXPIREAT"u8, Count + (condition.IsEmpty ? 3 : 4));
        context.PropagateArgument(expireAtMs);
        if (!condition.IsEmpty)
        {
            context.PropagateArgument(condition);
        }

        PropagateCountedFields();
    }

    /// <summary>Propagates HPERSIST key FIELDS n field….</summary>
    /// <remarks>
    /// Redis 8.8 ignores HPERSIST on a field whose expiry time has passed, even when the command comes from its master or its AOF. It always applies
    /// HPEXPIREAT, so an HPEXPIREAT with a far-future time is propagated before the HPERSIST.
    /// </remarks>
    public void PropagatePersist()
    {
        PropagateExpiry(DistantExpiryMs);
        BeginCommand("HPERSIST"u8, Count + 2);
        PropagateCountedFields();
    }

    private void BeginCommand(ReadOnlySpan<byte> name, int argumentsBehindKey)
    {
        context.PropagateInstead(2 + argumentsBehindKey);
        context.PropagateArgument(name);
        context.PropagateArgument(context.Args[1]);
    }

    private void PropagateCountedFields()
    {
        context.PropagateArgument("FIELDS"u8);
        context.PropagateArgument(Count);
        PropagateFields();
    }

    private void PropagateFields()
    {
        foreach (int argument in _arguments)
        {
            context.PropagateArgument(context.Args[argument]);
        }
    }
}
