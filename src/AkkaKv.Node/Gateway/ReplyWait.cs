namespace AkkaKv.Node.Gateway;

/// <summary>The condition that a reply waits for before it is sent.</summary>
internal enum ReplyWait
{
    /// <summary>The commit of the data that the reply's batch has read or written.</summary>
    ByBatch,

    /// <summary>No wait, not even for an fsync, unless the reply's batch has touched data.</summary>
    None,

    /// <summary>The commit of everything executed before the reply.</summary>
    AsWrite,
}
