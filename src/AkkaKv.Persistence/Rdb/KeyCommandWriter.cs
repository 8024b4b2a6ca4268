using System.Buffers;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Writes keys as commands that create them on another server, where they do not exist yet. A large collection, which would block that server, is split into
/// several commands and is complete after the last one.
/// </summary>
/// <param name="output">The buffer that receives the commands.</param>
public sealed class KeyCommandWriter(OutputBuffer output) : IRecreateValueCommandSink
{
    /// <summary>
    /// The maximum argument count and size in bytes of one command that adds elements to a collection. Further elements go into the next command.
    /// </summary>
    private const int ArgumentsMax = 512;
    private const int ElementBytesMax = 64 * 1024;

    private const int GatheredBytesMax = 1024;

    private const int PayloadRetainedBytesMax = 1024 * 1024;

    private readonly OutputBuffer _elements = new();
    private readonly BufferedCommandWriter _commands = new(output);
    private readonly BufferedCommandWriter _afterBatch = new(new OutputBuffer());
    private readonly OutputBuffer _strings = new();
    private ArrayBufferWriter<byte> _payload = new();
    private RdbOutput? _rdb;
    private RdbValueWriter? _values;
    private byte[] _key = [];
    private byte[] _batchCommand = [];
    private int _argumentCount;
    private int _stringCount;
    private int _database = -1;

    // The rewriter that turns the large value being written into a series of commands; null if the value is sent as a single payload.
    private IIncrementalCommandRewriter? _rewriter;

    /// <summary>How many commands were written.</summary>
    public long Count => _commands.Count;

    /// <summary>
    /// Collects the written keys' attributes that no Redis command can set, such as access time and encoding. They are sent with the next
    /// <see cref="FlushStrings"/>.
    /// </summary>
    internal CopiedKeyMetadataBatch Attributes { get; } = new();

    ICommandWriter IRecreateValueCommandSink.Commands => _commands;

    ICommandWriter IRecreateValueCommandSink.AfterBatch => _afterBatch;

    /// <summary>Selects the target database for the commands that follow.</summary>
    public void Select(int database)
    {
        if (_database == database)
        {
            return;
        }

        FlushStrings();
        _database = database;
        Begin(2);
        RequestWriter.WriteArgument(output, "SELECT"u8);
        RequestWriter.WriteArgument(output, database);
    }

    /// <summary>Writes a command unchanged.</summary>
    public void Write(in RequestArguments request)
    {
        _commands.Count++;
        RequestWriter.Write(output, request);
    }

    /// <summary>Writes a DEL for the key.</summary>
    public void Remove(ReadOnlySpan<byte> key)
    {
        Begin(2);
        RequestWriter.WriteArgument(output, "DEL"u8);
        RequestWriter.WriteArgument(output, key);
    }

    /// <summary>Writes a command that removes one element from an end of a list.</summary>
    public void Pop(ReadOnlySpan<byte> key, bool fromLeft)
    {
        Begin(2);
        RequestWriter.WriteArgument(output, fromLeft ? "LPOP"u8 : "RPOP"u8);
        RequestWriter.WriteArgument(output, key);
    }

    /// <summary>Writes a key with its value and expiry. The key may already exist on the target with another value.</summary>
    public void Write(KeyValueEntry entry) => ValueTypeRegistry.Of(entry.Type).Rewrite(entry, this);

    /// <summary>
    /// Writes the commands that recreate a key on another server. Short strings are batched into one MSET, which halves that server's processing time. No other
    /// command may touch the key until <see cref="FlushStrings"/> is called.
    /// </summary>
    public void WriteBatched(KeyValueEntry entry)
    {
        if (entry.Type != DataType.String || entry.ExpireAtMs != Database.NoExpiry || entry.Block.Value.Length > GatheredBytesMax)
        {
            Write(entry);
            return;
        }

        RequestWriter.WriteArgument(_strings, entry.Key);
        RequestWriter.WriteArgument(_strings, entry.Block.Value);
        if (2 * ++_stringCount >= ArgumentsMax || _strings.Length >= ElementBytesMax)
        {
            FlushStrings();
        }
    }

    /// <summary>
    /// Writes the MSET for the strings batched by <see cref="WriteBatched"/>, followed by the pending attributes (such as access time and encoding) of the keys
    /// written so far.
    /// </summary>
    public void FlushStrings()
    {
        if (_stringCount > 0)
        {
            Begin(1 + (2 * _stringCount));
            RequestWriter.WriteArgument(output, "MSET"u8);
            _strings.MoveTo(output);
            _stringCount = 0;
        }

        if (!Attributes.IsEmpty)
        {
            Write(Attributes.Take().View);
        }
    }

    /// <summary>Writes one part of a large value for the target server.</summary>
    public void Write(in LargeValueSnapshotPart part)
    {
        switch (part.Kind)
        {
            case SnapshotPartKind.Start:
                _key = part.Key.Key.ToArray();
                _rewriter = ValueTypeRegistry.PartsOf(part.Key.Type).BeginRewrite(part, this);
                if (_rewriter is not null)
                {
                    break;
                }

                BeginPayload();
                _rdb!.Byte(RdbValueWriter.TypeOf(part));
                _values!.Write(part);
                break;
            case SnapshotPartKind.End when _rewriter is null:
                _values!.Write(part);
                Restore(_key, part.Key.ExpireAtMs);
                break;
            case SnapshotPartKind.End:
                End(part.Key);
                break;
            case var _ when _rewriter is null:
                _values!.Write(part);
                break;
            default:
                _rewriter.RewritePart(_key, part, this);
                break;
        }
    }

    /// <summary>Writes a large flat value as the same commands as <see cref="Write(KeyValueEntry)"/>, one slice for each step of the result.</summary>
    internal IEnumerator<bool> WriteInSlices(FlatValueSnapshot value)
    {
        var position = 0L;
        while (ValueTypeRegistry.Of(value.Entry.Type).RewriteSlice(value.Entry, ref position, _commands) is { } isDone)
        {
            if (isDone)
            {
                yield break;
            }

            yield return true;
        }

        // The long argument is collected first, so that the output always ends with a whole command.
        var argument = new OutputBuffer();
        if (value.Entry.Type == DataType.String)
        {
            for (var text = SlicedString.Of(() => value.Entry.StringValue); argument.Length < text.Length; argument.Write(text.Next()))
            {
                yield return true;
            }

            Set(value.Entry, argument);
            yield break;
        }

        var payload = new RdbOutput(argument, checksum: true, compress: false);
        var type = RdbValueWriter.TypeOf(value.Entry);
        payload.Byte(type);
        for (var writer = new FlatValueWriter(value, payload); !writer.Continue();)
        {
            yield return true;
        }

        DumpPayload.Finish(payload, argument, DumpPayload.VersionOf(type));
        BeginRestore(value.Entry.Key, value.Entry.ExpireAtMs);
        MoveArgument(argument);
        EndRestore();
    }

    void IRecreateValueCommandSink.Restore(KeyValueEntry entry)
    {
        BeginPayload();
        _rdb!.Byte(RdbValueWriter.TypeOf(entry));
        _values!.Write(entry);
        Restore(entry.Key, entry.ExpireAtMs);
    }

    void IRecreateValueCommandSink.BeginBatches(ReadOnlySpan<byte> command) => _batchCommand = command.ToArray();

    void IRecreateValueCommandSink.AddToBatch(ReadOnlySpan<byte> element) => EndElement(element);

    void IRecreateValueCommandSink.AddToBatch(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        RequestWriter.WriteArgument(_elements, first);
        _argumentCount++;
        EndElement(second);
    }

    void IRecreateValueCommandSink.ConsumerSeen(ReadOnlySpan<byte> key, ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, long seenAtMs) =>
        Attributes.AddConsumer(key, group, consumer, seenAtMs);

    private void Begin(int argumentCount) => _commands.Begin(argumentCount);

    private void BeginPayload()
    {
        if (_payload.Capacity > PayloadRetainedBytesMax)
        {
            _rdb = null;
        }

        if (_rdb is null)
        {
            _payload = new ArrayBufferWriter<byte>();
            _rdb = new RdbOutput(_payload, checksum: true, compress: false);
            _values = new RdbValueWriter(_rdb);
        }

        _payload.ResetWrittenCount();
        _rdb.Restart();
    }

    private void Restore(ReadOnlySpan<byte> key, long expireAtMs)
    {
        _rdb!.Flush();
        DumpPayload.Finish(_rdb, _payload, DumpPayload.VersionOf(_payload.WrittenSpan[0]));
        BeginRestore(key, expireAtMs);
        _commands.Argument(_payload.WrittenSpan);
        EndRestore();
    }

    private void BeginRestore(ReadOnlySpan<byte> key, long expireAtMs)
    {
        Begin(6);
        RequestWriter.WriteArgument(output, "RESTORE"u8);
        RequestWriter.WriteArgument(output, key);
        RequestWriter.WriteArgument(output, expireAtMs == Database.NoExpiry ? 0 : expireAtMs);
    }

    private void EndRestore()
    {
        RequestWriter.WriteArgument(output, "REPLACE"u8);
        RequestWriter.WriteArgument(output, "ABSTTL"u8);
    }

    private void Set(KeyValueEntry entry, OutputBuffer value)
    {
        var expires = entry.ExpireAtMs != Database.NoExpiry;
        Begin(expires ? 5 : 3);
        _commands.Argument("SET"u8);
        _commands.Argument(entry.Key);
        MoveArgument(value);
        if (expires)
        {
            _commands.Argument("PXAT"u8);
            _commands.Argument(entry.ExpireAtMs);
        }
    }

    private void MoveArgument(OutputBuffer argument)
    {
        RequestWriter.WriteLength(output, checked((int)argument.Length));
        argument.MoveTo(output);
        output.Write("\r\n"u8);
    }

    private void EndElement(ReadOnlySpan<byte> lastArgument)
    {
        RequestWriter.WriteArgument(_elements, lastArgument);
        if (++_argumentCount >= ArgumentsMax || _elements.Length >= ElementBytesMax)
        {
            FlushBatch();
        }
    }

    private void FlushBatch()
    {
        if (_argumentCount == 0)
        {
            return;
        }

        Begin(2 + _argumentCount);
        RequestWriter.WriteArgument(output, _batchCommand);
        RequestWriter.WriteArgument(output, _key);
        _elements.MoveTo(output);
        _argumentCount = 0;
        _afterBatch.MoveTo(_commands);
    }

    private void End(KeyValueEntry key)
    {
        FlushBatch();
        _rewriter = null;
        if (key.ExpireAtMs == Database.NoExpiry)
        {
            return;
        }

        Begin(3);
        RequestWriter.WriteArgument(output, "PEXPIREAT"u8);
        RequestWriter.WriteArgument(output, key.Key);
        RequestWriter.WriteArgument(output, key.ExpireAtMs);
    }
}
