namespace AkkaKv.DataNode.Gateway;

/// <summary>The condition that a reply waits for before it is sent.</summary>
internal enum ReplyWaitCondition
{
    /// <summary>The reply is sent once the data that its batch of requests has read or written is committed.</summary>
    ByBatch,

    /// <summary>The reply is sent without waiting for an fsync or a majority, unless a request in the same batch has read or written data.</summary>
    None,

    /// <summary>The reply is treated like that of a write: it waits until all commands executed before it are committed.</summary>
    AsWrite,
}
