using System.Buffers.Text;
using System.Globalization;
using System.Text;
using AkkaKv.Commands;
using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>Replays files of commands into a store, as a replica executes its master's stream. It uses its own engine and runs on the calling thread.</summary>
internal sealed class AofReplay : IDisposable
{
    private const int ChunkSize = 1024 * 1024;

    private readonly CommandEngine _engine;
    private readonly IClock _clock;
    private readonly AofReplayEngineHost _host;
    private readonly RequestBatch _batch = new();
    private byte[] _buffer = new byte[ChunkSize];
    private AofPosition? _position;
    private bool _hasCommandsAfterPosition;

    /// <param name="clock">The clock that gives the time at which replayed commands are executed.</param>
    /// <param name="store">The store to load into.</param>
    /// <param name="settings">
    /// The server settings for the command engine that replays the append-only file. They must not be shared with another engine.
    /// </param>
    /// <param name="log">Receives warnings about data that are left out.</param>
    public AofReplay(IClock clock, KeyValueStore store, ServerSettings settings, ILog? log = null)
    {
        // Disable maxmemory while the append-only file is replayed: the limit was enforced when the commands were first executed.
        settings.MaxMemory = 0;
        (_clock, _host) = (clock, new AofReplayEngineHost(clock, log));
        _engine = BuiltInCommands.CreateEngine(store, settings, _host, _host, _host, randomSeed: 1);
        _engine.Indexes.KeepsOnlyDefinitions = true;
    }

    /// <summary>Whether a checksum mismatch in the append-only file makes the replay fail.</summary>
    public bool VerifiesChecksums { get; init; } = true;

    /// <summary>Whether Redis 8 wrote the base. Commands with checksums are then AkkaKv's additions, which may be those of an earlier release.</summary>
    public bool HasBaseOfRedis8 { get; set; }

    /// <summary>The replication position of the data loaded from the append-only file; null if the file records no position after its last command.</summary>
    public AofPosition? Position => _hasCommandsAfterPosition ? null : _position;

    /// <summary>The last timestamp in the files, as Unix time in seconds; null if they have none.</summary>
    public long? LastTimestamp { get; private set; }

    /// <summary>
    /// The Unix time in seconds from which a loss of power may have left holes in the file, which then ends at the first; null if every hole is damage.
    /// </summary>
    public long? UnsyncedFrom { get; init; }

    /// <summary>The number of replayed commands that returned an error. Redis ignores such errors too.</summary>
    public long FailedCount { get; private set; }

    /// <summary>The texts of all libraries of functions that were loaded.</summary>
    public IReadOnlyList<byte[]> FunctionLibraries => _engine.Definitions.GetFunctionLibraries();

    /// <summary>The records that rebuild the loaded state that is not a key.</summary>
    public IReadOnlyList<StreamRecord> Records { get => _engine.Definitions.GetRecords(); set => _engine.Definitions.ReplaceRecords(value); }

    /// <summary>The search indexes that were loaded.</summary>
    public IndexDefinitionSet Indexes => IndexDefinitionSet.Of(_engine.Indexes.GetDefinitionRequests());

    /// <summary>Loads the search indexes from an RDB.</summary>
    public void LoadIndexes(IndexDefinitionSet indexes) => _engine.Indexes.Replace(indexes);

    /// <summary>Loads the function libraries from an RDB. Returns the error, or null.</summary>
    public string? LoadFunctions(IReadOnlyList<byte[]> libraries) => _engine.Definitions.ReplaceFunctionLibraries(libraries);

    /// <summary>Replays the commands of one append-only file.</summary>
    /// <param name="file">The append-only file to replay.</param>
    /// <param name="from">The file position of the first command.</param>
    /// <param name="size">The size of the append-only file in bytes.</param>
    /// <param name="beginsWithBlock">
    /// Whether the append-only file must begin with a checksum line, according to its manifest. This holds even if a crash has destroyed that line.
    /// </param>
    /// <param name="progressed">Called with the number of bytes of each part of the file that has been replayed.</param>
    /// <param name="cancellation">Cancels the replay of the append-only file.</param>
    /// <returns>
    /// The length of the intact part of the file. It is less than <paramref name="size"/> if the file ends in a partial write or an unfinished transaction. No
    /// command in a truncated checksum block is executed.
    /// </returns>
    /// <exception cref="AofFormatException">The file is damaged; the message says where. The commands before the damage have been executed.</exception>
    /// <exception cref="IOException">The append-only file cannot be read.</exception>
    /// <exception cref="OperationCanceledException">The replay was cancelled through <paramref name="cancellation"/>.</exception>
    public long Run(
        IDiskFile file, long from, long size, bool beginsWithBlock = false, Action<long>? progressed = null, CancellationToken cancellation = default)
    {
        var session = _engine.Connect(_host, "", "", NowMs);
        session.Kind = SessionKind.Master;
        session.IsAuthenticated = true;
        var reader = new AofFileReader(file, from, size) { NextBlockAt = beginsWithBlock ? from : null };
        size = reader.End;
        var wholeUntil = from;
        var (bufferAt, length) = (from, 0);
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            var read = file.Read(_buffer.AsSpan(length, (int)Math.Min(_buffer.Length - length, size - bufferAt - length)), bufferAt + length);
            length += read;
            var isEnd = read == 0 || bufferAt + length >= size;
            var done = Consume(session, reader, _buffer.AsSpan(0, length), bufferAt, ref wholeUntil, out var needed, out var isTorn);
            progressed?.Invoke(done);
            if (isTorn)
            {
                return End(session, bufferAt + done, wholeUntil);
            }

            if (isEnd)
            {
                return EndAtIncomplete(session, file, bufferAt + done, size, wholeUntil);
            }

            _buffer.AsSpan(done, length - done).CopyTo(_buffer);
            (bufferAt, length) = (bufferAt + done, length - done);

            // Grow the buffer for a length declared in the append-only file only if the file really has that many bytes left.
            if (needed > size - bufferAt)
            {
                return EndAtIncomplete(session, file, bufferAt, size, wholeUntil);
            }

            if (needed > _buffer.Length)
            {
                Array.Resize(ref _buffer, checked((int)Math.Max(needed, Math.Min(Array.MaxLength, _buffer.Length * 2L))));
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _engine.Dispose();

    private long NowMs => _clock.UnixMs();

    private bool MayBeUnsynced => LastTimestamp >= UnsyncedFrom;

    /// <summary>Executes the complete commands in the buffer. Returns the number of bytes consumed.</summary>
    private int Consume(ClientSession session, AofFileReader reader, Span<byte> bytes, long bufferAt, ref long wholeUntil, out long needed, out bool isTorn)
    {
        var (start, position) = (0, 0);
        (needed, isTorn) = (1, false);
        while (position < bytes.Length)
        {
            if (ScanAt(reader, bytes[position..], bufferAt + position, out var length) is not { } item)
            {
                isTorn = true;
                break;
            }

            if (item == AofItemKind.Incomplete)
            {
                needed = length;
                break;
            }

            if (item == AofItemKind.Command)
            {
                position += (int)length;
                continue;
            }

            isTorn = BeginsTornBlock(reader, bytes[position..], (int)length, bufferAt + position);
            if (isTorn)
            {
                break;
            }

            Execute(session, start, position, bufferAt, ref wholeUntil);
            _engine.Store.ContinuesRedis88 &= !(HasBaseOfRedis8 && reader.NextBlockAt is not null);
            if (session.Transaction is null && AofPosition.TryRead(bytes.Slice(position, (int)length), _position, out var recorded))
            {
                (_position, _hasCommandsAfterPosition) = (recorded, false);
            }

            if (bytes[position..].StartsWith("#TS:"u8) && Utf8Parser.TryParse(bytes[(position + "#TS:".Length)..], out uint second, out _))
            {
                LastTimestamp = second;
            }

            start = position += (int)length;
        }

        Execute(session, start, position, bufferAt, ref wholeUntil);
        if (session.Transaction is null)
        {
            wholeUntil = bufferAt + position;
        }

        return position;
    }

    /// <summary>
    /// If an annotation in the append-only file is a checksum line, verifies the commands that it covers before any of them is executed. Returns true if those
    /// commands were only partly written.
    /// </summary>
    private bool BeginsTornBlock(AofFileReader reader, ReadOnlySpan<byte> bytes, int lineLength, long offset)
    {
        if (!AofChecksum.Begins(bytes))
        {
            return false;
        }

        reader.NextBlockAt = offset;
        if (!AofChecksum.TryRead(bytes[..lineLength], offset, out var expected))
        {
            return VerifiesChecksums ? throw At(offset, "a checksum line is damaged, or bytes before it were added or removed,") : false;
        }

        if (expected.Length > reader.End - offset - lineLength)
        {
            return true;
        }

        if (VerifiesChecksums && reader.ComputeChecksum(offset + lineLength, expected.Length, bytes[lineLength..]) != expected)
        {
            return reader.IsTornAt(offset, MayBeUnsynced) ? true : throw At(offset, "wrong checksum of the commands");
        }

        reader.NextBlockAt = offset + lineLength + expected.Length;
        return false;
    }

    /// <summary>
    /// Scans the next command or annotation in the append-only file. Returns null if it is malformed because a write that began at this offset was interrupted.
    /// </summary>
    private AofItemKind? ScanAt(AofFileReader reader, ReadOnlySpan<byte> bytes, long offset, out long length)
    {
        try
        {
            return AofCommandScanner.Scan(bytes, out length);
        }
        catch (AofFormatException e)
        {
            length = 0;
            return reader.IsTornAt(offset, MayBeUnsynced) ? null : throw At(offset, e.Message);
        }
    }

    private void Execute(ClientSession session, int start, int end, long bufferAt, ref long wholeUntil)
    {
        if (start == end)
        {
            return;
        }

        _batch.Clear();
        var status = new RequestParser { BulkLengthMax = long.MaxValue }.Parse(_buffer, start, end, _batch, out var consumed);
        if (status != ParseStatus.Ok || consumed != end)
        {
            throw At(bufferAt + consumed, "it cannot be read");
        }

        var now = NowMs;
        for (var (index, offset) = (0, bufferAt + start); index < _batch.Count; index++)
        {
            var request = _batch[index];
            if (session.Transaction is null)
            {
                wholeUntil = offset;
            }

            if (CommandTable.Default.FindForCall(request) is null && !ReplicatedSearchCommands.IsCommand(request[0]))
            {
                throw At(offset, $"unknown command '{Encoding.Latin1.GetString(request[0][..Math.Min(64, request[0].Length)])}'");
            }

            if (StreamRecords.TryDecode(request, out var record) && record is null)
            {
                throw At(offset, StreamRecords.Unreadable + ",");
            }

            var errors = session.Reply.ErrorCount;
            if (_engine.Execute(session, request, now) != ExecutionResult.Continue)
            {
                throw At(offset, $"the command '{Encoding.Latin1.GetString(request[0])}' cannot be replayed");
            }

            if (session.Reply.ErrorCount != errors)
            {
                FailedCount++;
            }

            // Once a command changes the data, the last replication position recorded in the file is out of date. SELECT and commands queued in an open
            // transaction change nothing.
            _hasCommandsAfterPosition = _hasCommandsAfterPosition || (session.Transaction is null && !Ascii.EqualsIgnoreCase(request[0], "SELECT"u8));
            offset += request.Raw.Length;
        }

        session.Output.Clear();
    }

    private long EndAtIncomplete(ClientSession session, IDiskFile file, long at, long size, long wholeUntil)
    {
        if (at < size)
        {
            // Read the incomplete command or annotation at the end of the append-only file, to tell an interrupted write from a corrupted length.
            var rest = new byte[(int)Math.Min(size - at, 64 * ChunkSize)];
            var length = file.Read(rest, at);
            if (!AofCommandScanner.LooksTorn(rest.AsSpan(0, length)))
            {
                throw At(at, "a length is damaged: other commands follow where its argument should be");
            }
        }

        return End(session, at, wholeUntil);
    }

    private long End(ClientSession session, long at, long wholeUntil)
    {
        session.IsAuthenticated = false;
        var isOpen = session.Transaction is not null;
        _engine.Disconnect(session);
        return isOpen ? wholeUntil : at;
    }

    private static AofFormatException At(long offset, string what) => new(string.Create(CultureInfo.InvariantCulture, $"{what} at offset {offset}"));
}
