namespace AkkaKv.Commands.Sessions;

/// <summary>The totals of one connection, for CLIENT LIST.</summary>
internal sealed class SessionTraffic
{
    public long RequestBytes { get; set; }

    /// <summary>The bytes of replies, excluding pushed messages.</summary>
    public long ReplyBytes { get; set; }

    /// <summary>The number of requests received, including refused and queued ones.</summary>
    public long Requests { get; set; }

    /// <summary>Commands that ran.</summary>
    public long Commands { get; set; }

    /// <summary>Runs of requests that were executed directly after each other.</summary>
    public long Pipelines { get; set; }
}
