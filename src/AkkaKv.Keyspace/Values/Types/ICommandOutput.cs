namespace AkkaKv.Keyspace.Values.Types;

/// <summary>Where a type writes the commands that make a value on another server.</summary>
internal interface ICommandOutput
{
    /// <summary>The writer for commands that are sent unchanged, without batching.</summary>
    ICommandWriter Commands { get; }

    /// <summary>Takes commands that must follow the one that adds the next element of the batch.</summary>
    ICommandWriter AfterBatch { get; }

    /// <summary>Writes a whole key as one RESTORE of what <see cref="TypeOperations.Save"/> writes.</summary>
    void Restore(Entry entry);

    /// <summary>Names the command that adds the elements of the current large value, many at a time: it gets the key, then a batch of elements.</summary>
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
