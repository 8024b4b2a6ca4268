using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.State;

/// <summary>Facts about the request that is running. The layers that run it set them, and the layers below read them.</summary>
internal sealed class RunningRequest
{
    /// <summary>Whether a client's request is running.</summary>
    public bool IsExecuting { get; set; }

    /// <summary>Whether the running command has blocked its client session.</summary>
    public bool HasBlocked { get; set; }

    /// <summary>The client whose script is running; null outside a script.</summary>
    public ClientSession? ScriptCaller { get; set; }

    /// <summary>Set by the check of a request's slots in place of a redirection.</summary>
    public bool MaySpanShards { get; set; }

    /// <summary>Set together with an error that a command gets only because the keys are spread over shards. A script that gets one is undone.</summary>
    public bool NeedsOneShard { get; set; }

    /// <summary>The copies of keys on which commands are running.</summary>
    public KeyCopies? Copies { get; set; }

    /// <summary>Set while a command must use no time series but those that it names.</summary>
    public SeriesExchange? Series { get; set; }

    /// <summary>Whether a command of a transaction across shards is running.</summary>
    public bool IsInRound { get; set; }

    /// <summary>Whether that command is an SREM which stands for an SPOP, with the members that a probe has chosen.</summary>
    public bool IsPop { get; set; }

    /// <summary>Whether that command writes a copy back, so that its keyspace events are not those of the client's command.</summary>
    public bool WritesCopyBack { get; set; }

    /// <summary>Whether a committed part of such a transaction is running. Its writes must remove expired keys even during a pause.</summary>
    public bool IsCommitting { get; set; }
}
