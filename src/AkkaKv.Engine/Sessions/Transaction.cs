using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>The commands queued between MULTI and EXEC.</summary>
public sealed class Transaction
{
    private readonly List<QueuedCommand> _commands = [];

    /// <summary>The transaction's queued commands, in order.</summary>
    public IReadOnlyList<QueuedCommand> Commands => _commands;

    /// <summary>The union of the flags of all commands queued in the transaction.</summary>
    public CommandFlags AnyFlags { get; private set; }

    /// <summary>The flags that all queued commands have.</summary>
    public CommandFlags CommonFlags { get; private set; } = (CommandFlags)~0;

    /// <summary>Whether every queued command is a plain read.</summary>
    public bool OnlyReads { get; private set; } = true;

    /// <summary>Whether a command could not be queued, so that EXEC will discard the transaction.</summary>
    public bool IsBroken { get; internal set; }

    /// <summary>The memory of the queued requests in bytes.</summary>
    public long QueuedBytes { get; private set; }

    /// <summary>Whether a queued command has <see cref="CommandRow.ChangesCatalog"/>.</summary>
    internal bool ChangesCatalog { get; private set; }

    /// <summary>Whether a queued command counts, lists, searches or flushes all keys.</summary>
    internal bool CoversAllKeys { get; private set; }

    /// <summary>Whether a queued SORT makes the names of keys from its elements.</summary>
    internal bool SortsByPattern { get; private set; }

    /// <summary>Whether a queued command may meet a rule of a time series.</summary>
    internal bool MayUseRules { get; private set; }

    /// <summary>The links on which a router's client watches keys of other shards; null if there are none.</summary>
    internal List<(string Shard, long Link)>? OtherWatches { get; set; }

    /// <summary>The last SELECT command queued in the transaction; null if there is none.</summary>
    internal QueuedCommand? LastSelect { get; private set; }

    /// <summary>Adds a command to the transaction's queue.</summary>
    /// <param name="row">The command's row in the command table.</param>
    /// <param name="flags">
    /// The command flags that apply to this request. For a script these may be flags that the script declares, which then also apply to EXEC, as in Redis.
    /// </param>
    /// <param name="request">The request to queue, which is copied.</param>
    internal void Add(CommandRow row, CommandFlags flags, in RequestArguments request)
    {
        var copy = new OwnedRequestArguments(request);
        _commands.Add(new QueuedCommand(row, copy));
        LastSelect = row.FullName == "select" ? _commands[^1] : LastSelect;
        QueuedBytes += copy.Size;
        ChangesCatalog |= row.ChangesCatalog;
        CoversAllKeys |= row.SingleKeyPosition == 0 && KeyspaceCommands.SpansShardsWhenQueued(row);
        SortsByPattern |= KeyspaceCommands.SortsByPattern(row, request);
        MayUseRules |= KeyspaceCommands.MayUseRules(row);
        OnlyReads &= row.IsPlainRead;
        AnyFlags |= flags;
        CommonFlags &= flags;
    }
}

/// <summary>A command queued between MULTI and EXEC.</summary>
public sealed record QueuedCommand(CommandRow Row, OwnedRequestArguments Arguments);
