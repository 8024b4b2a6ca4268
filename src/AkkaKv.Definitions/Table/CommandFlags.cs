namespace AkkaKv.Definitions.Table;

/// <summary>The properties of a command that are checked before it runs. <see cref="CommandFlagNames"/> has their names in <c>COMMAND INFO</c>.</summary>
[Flags]
public enum CommandFlags
{
    /// <summary>The command has no flags.</summary>
    None = 0,

    /// <summary>The command may change data. It is propagated, and is refused on read-only replicas or when too few replicas are connected.</summary>
    Write = 1 << 0,

    /// <summary>The command reads data and changes none.</summary>
    ReadOnly = 1 << 1,

    /// <summary>The command may allocate memory, so it is refused when <c>maxmemory</c> is reached and nothing can be evicted.</summary>
    DenyOom = 1 << 2,

    /// <summary>The command is administrative.</summary>
    Admin = 1 << 3,

    /// <summary>The command is a pub/sub command.</summary>
    PubSub = 1 << 4,

    /// <summary>The command is not allowed in scripts.</summary>
    NoScript = 1 << 5,

    /// <summary>The command may block the connection.</summary>
    Blocking = 1 << 6,

    /// <summary>The command is allowed while the data set is being loaded.</summary>
    Loading = 1 << 7,

    /// <summary>The command is allowed on a replica whose master link is down, even with replica-serve-stale-data off.</summary>
    Stale = 1 << 8,

    /// <summary>The command is not shown by MONITOR.</summary>
    SkipMonitor = 1 << 9,

    /// <summary>The command is not recorded in the slow log.</summary>
    SkipSlowlog = 1 << 10,

    /// <summary>The command implies ASKING in a cluster.</summary>
    Asking = 1 << 11,

    /// <summary>The command takes constant or logarithmic time.</summary>
    Fast = 1 << 12,

    /// <summary>The command is allowed before authentication.</summary>
    NoAuth = 1 << 13,

    /// <summary>The command is not allowed in a transaction.</summary>
    NoMulti = 1 << 14,

    /// <summary>The command's keys cannot be found by a simple range of argument positions.</summary>
    MovableKeys = 1 << 15,

    /// <summary>The command is allowed while a long-running script blocks the server.</summary>
    AllowBusy = 1 << 16,

    /// <summary>The command's key arguments may be absent.</summary>
    NoMandatoryKeys = 1 << 17,

    /// <summary>The command is not allowed while a new data set is being loaded beside the current data.</summary>
    NoAsyncLoading = 1 << 18,

    /// <summary>The command does not write but may be propagated (PUBLISH), so CLIENT PAUSE WRITE holds it back. The flag is not shown to clients.</summary>
    MayReplicate = 1 << 19,

    /// <summary>The command runs at once inside a transaction instead of being queued. The flag is not shown to clients.</summary>
    NeverQueued = 1 << 20,

    /// <summary>The command is allowed on a RESP2 connection that has subscriptions. The flag is not shown to clients.</summary>
    SubscribedContext = 1 << 21,

    /// <summary>The command runs a script, which may declare its own flags. The flag is not shown to clients.</summary>
    RunsScript = 1 << 22,

    /// <summary>The command belongs to a <see cref="CommandRow.Module"/>. The flag is only shown to clients, and is never checked.</summary>
    Module = 1 << 23,
}

/// <summary>The names of flags in <c>COMMAND INFO</c>, in the order of Redis 7.0's replies.</summary>
public static class CommandFlagNames
{
    /// <summary>Each command flag with its name, in the order of COMMAND INFO.</summary>
    public static readonly IReadOnlyList<(CommandFlags Flag, string Name)> All =
    [
        (CommandFlags.Write, "write"),
        (CommandFlags.ReadOnly, "readonly"),
        (CommandFlags.DenyOom, "denyoom"),
        (CommandFlags.Module, "module"),
        (CommandFlags.Admin, "admin"),
        (CommandFlags.PubSub, "pubsub"),
        (CommandFlags.NoScript, "noscript"),
        (CommandFlags.Blocking, "blocking"),
        (CommandFlags.Loading, "loading"),
        (CommandFlags.Stale, "stale"),
        (CommandFlags.SkipMonitor, "skip_monitor"),
        (CommandFlags.SkipSlowlog, "skip_slowlog"),
        (CommandFlags.Asking, "asking"),
        (CommandFlags.Fast, "fast"),
        (CommandFlags.NoAuth, "no_auth"),
        (CommandFlags.NoMandatoryKeys, "no_mandatory_keys"),
        (CommandFlags.AllowBusy, "allow_busy"),
        (CommandFlags.NoAsyncLoading, "no_async_loading"),
        (CommandFlags.NoMulti, "no_multi"),
        (CommandFlags.MovableKeys, "movablekeys"),
    ];
}
