namespace AkkaKv.Node.Gateway;

/// <summary>The condition that a reply waits for before it is sent.</summary>
internal enum ReplyWaitCondition
{
    /// <summary>The reply waits for the commit of the data that its batch has read or written.</summary>
    ByBatch,

    /// <summary>The reply does not wait, not even for an fsync, unless its batch has touched data.</summary>
    None,

    /// <summary>The reply waits for the commit of everything executed before it.</summary>
    AsWrite,
}
