namespace AkkaKv.Engine.Sessions;

/// <summary>The totals of one connection, for CLIENT LIST.</summary>
internal sealed class SessionTraffic
{
    public long RequestBytes { get; set; }

    /// <summary>The total bytes of replies to this connection, excluding push messages.</summary>
    public long ReplyBytes { get; set; }

    /// <summary>The number of requests received, including refused and queued ones.</summary>
    public long Requests { get; set; }

    /// <summary>The number of the connection's commands that were executed.</summary>
    public long Commands { get; set; }

    /// <summary>The number of pipelines on the connection: sequences of requests executed directly after each other.</summary>
    public long Pipelines { get; set; }
}
