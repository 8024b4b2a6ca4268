namespace AkkaKv.Commands.Sessions;

/// <summary>The totals of one connection, for CLIENT LIST.</summary>
internal sealed class SessionTraffic
{
    public long RequestBytes { get; set; }

    /// <summary>Without messages that the connection did not ask for.</summary>
    public long ReplyBytes { get; set; }

    /// <summary>Requests that came, also those that were refused or queued.</summary>
    public long Requests { get; set; }

    /// <summary>Commands that ran.</summary>
    public long Commands { get; set; }

    /// <summary>Runs of requests that were executed directly after each other.</summary>
    public long Pipelines { get; set; }
}
