namespace AkkaKv.Node.Gateway;

/// <summary>What a reply waits for before it is sent.</summary>
internal enum ReplyWait
{
    /// <summary>Whatever its batch has read or written.</summary>
    ByBatch,

    /// <summary>Nothing, not even an fsync, unless its batch has touched data.</summary>
    None,

    /// <summary>The commit of everything that was executed before it.</summary>
    AsWrite,
}
