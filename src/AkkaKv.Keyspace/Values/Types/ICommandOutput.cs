namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The output for the commands that recreate a value on another server.</summary>
internal interface ICommandOutput
{
    /// <summary>The writer for commands that are sent unchanged, without batching.</summary>
    ICommandWriter Commands { get; }

    /// <summary>
    /// The writer for follow-up commands about the collection element that is added next. Elements are sent in batches, and these commands are held back until
    /// that element's batch has been sent.
    /// </summary>
    ICommandWriter AfterBatch { get; }

    /// <summary>Writes a whole key as one RESTORE of what <see cref="TypeOperations.Save"/> writes.</summary>
    void Restore(Entry entry);

    /// <summary>
    /// Sets the command, such as SADD, that adds the current large value's elements in batches. Its arguments are the key and then a batch of elements.
    /// </summary>
    void BeginBatches(ReadOnlySpan<byte> command);

    /// <summary>Adds an element of one argument to the batch.</summary>
    void AddToBatch(ReadOnlySpan<byte> element);

    /// <summary>Adds an element of two arguments to the batch.</summary>
    void AddToBatch(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second);

    /// <summary>Tells when a stream's consumer was last seen, which no Redis command can set.</summary>
    void ConsumerSeen(ReadOnlySpan<byte> key, ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, long seenAtMs);
}

/// <summary>Writes commands an argument at a time.</summary>
internal interface ICommandWriter
{
    /// <summary>Begins a command of this many arguments, its name included.</summary>
    void Begin(int argumentCount);

    /// <summary>Writes the command's next argument.</summary>
    void Argument(ReadOnlySpan<byte> value);

    /// <summary>Writes an integer in decimal as the command's next argument.</summary>
    void Argument(long value);
}
