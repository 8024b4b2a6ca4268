namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The output for the commands that recreate a value on another server.</summary>
internal interface IRecreateValueCommandSink
{
    /// <summary>The writer for commands that are sent immediately and as written, rather than merged into a batch of collection elements.</summary>
    ICommandWriter Commands { get; }

    /// <summary>
    /// The writer for commands that must run after the next collection element has been created. They are delayed until the batch that contains that element
    /// has been sent.
    /// </summary>
    ICommandWriter AfterBatch { get; }

    /// <summary>Writes a whole key as a single RESTORE command, with the payload produced by <see cref="ValueTypeOperations.Save"/>.</summary>
    void Restore(KeyValueEntry entry);

    /// <summary>
    /// Starts writing a large collection as repeated calls of one command, such as SADD. Each call has the key and a batch of elements as arguments.
    /// </summary>
    void BeginBatches(ReadOnlySpan<byte> command);

    /// <summary>Adds a collection element that takes one argument, such as a set member, to the batched command being written.</summary>
    void AddToBatch(ReadOnlySpan<byte> element);

    /// <summary>Adds a collection element that takes two arguments, such as a hash field and its value, to the batched command being written.</summary>
    void AddToBatch(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second);

    /// <summary>Outputs the time at which a stream's consumer was last seen. It needs its own method because no Redis command can set that time.</summary>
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
