using System.Globalization;
using System.Text;
using AkkaKv.Commands;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Saving.Aof;

/// <summary>
/// Replays files of commands into a store, as a replica executes its master's stream: by an engine of its own, on whatever thread it is called.
/// </summary>
internal sealed class AofReplay : IDisposable
{
    private const int ChunkSize = 1024 * 1024;

    private readonly CommandEngine _engine;
    private readonly ReplayHost _host = new();
    private readonly RequestBatch _batch = new();
    private ClientSession _session = null!;
    private byte[] _buffer = new byte[ChunkSize];
    private AofPlace? _place;
    private bool _hasRest;
    private AofFileReader _file = null!;

    /// <param name="store">Where to.</param>
    /// <param name="settings">Settings of its own.</param>
    public AofReplay(Store store, ServerSettings settings)
    {
        // The limits were kept when the commands were executed first.
        settings.MaxMemory = 0;
        _engine = new CommandEngine(store, settings, _host, _host, _host, randomSeed: 1);
    }

    /// <summary>Called with every progress: how many bytes more are done.</summary>
    public Action<long>? Progressed { get; set; }

    /// <summary>Whether a wrong checksum is an error.</summary>
    public bool VerifiesChecksums { get; init; } = true;

    /// <summary>Where the data stand; null: nobody noted it behind the last command.</summary>
    public AofPlace? Place => _hasRest ? null : _place;

    /// <summary>Commands that answered an error. Redis passes over them, too.</summary>
    public long FailedCount { get; private set; }

    /// <summary>The texts of all libraries of functions that were loaded.</summary>
    public IReadOnlyList<byte[]> FunctionLibraries => _engine.GetFunctionLibraries();

    /// <summary>Loads libraries that stood in an RDB; returns what is wrong, or null.</summary>
    public string? LoadFunctions(IReadOnlyList<byte[]> libraries) => _engine.ReplaceFunctionLibraries(libraries);

    /// <summary>Replays a file.</summary>
    /// <param name="handle">The file.</param>
    /// <param name="from">Where its commands begin.</param>
    /// <param name="size">Where it ends.</param>
    /// <param name="cancellation">Nobody wants the data any more.</param>
    /// <returns>Up to where it is whole: <paramref name="size"/>, or less if an interrupted write or an open transaction follows. Nothing of a block that is cut short is executed.</returns>
    /// <exception cref="AofFormatException">It is damaged; the message says where. What stands before that has been executed.</exception>
    /// <exception cref="IOException">The disk is broken.</exception>
    /// <exception cref="OperationCanceledException">By <paramref name="cancellation"/>.</exception>
    public long Run(IDiskFile handle, long from, long size, CancellationToken cancellation = default)
    {
        _session = _engine.Connect(_host, "", "", NowMs);
        _session.Kind = SessionKind.Master;
        _session.IsAuthenticated = true;
        _file = new AofFileReader(handle, from, size);
        size = _file.End;
        var wholeUntil = from;
        var (bufferAt, length) = (from, 0);
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            var read = handle.Read(_buffer.AsSpan(length, (int)Math.Min(_buffer.Length - length, size - bufferAt - length)), bufferAt + length);
            length += read;
            var isEnd = read == 0 || bufferAt + length >= size;
            var done = Consume(_buffer.AsSpan(0, length), bufferAt, ref wholeUntil, out var needed, out var isTorn);
            Progressed?.Invoke(done);
            if (isTorn)
                return End(bufferAt + done, wholeUntil);
            if (isEnd)
                return EndAtIncomplete(handle, bufferAt + done, size, wholeUntil);
            _buffer.AsSpan(done, length - done).CopyTo(_buffer);
            (bufferAt, length) = (bufferAt + done, length - done);

            // What a length asks for is given only if the file has as much.
            if (needed > size - bufferAt)
                return EndAtIncomplete(handle, bufferAt, size, wholeUntil);
            if (needed > _buffer.Length)
                Array.Resize(ref _buffer, checked((int)Math.Max(needed, Math.Min(Array.MaxLength, _buffer.Length * 2L))));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _engine.Dispose();

    private static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Executes what is whole; returns how many bytes that is.</summary>
    private int Consume(Span<byte> bytes, long bufferAt, ref long wholeUntil, out long needed, out bool isTorn)
    {
        var (start, position) = (0, 0);
        (needed, isTorn) = (1, false);
        while (position < bytes.Length)
        {
            var item = ScanAt(bytes[position..], bufferAt + position, out var length);
            if (item == AofItem.Incomplete)
            {
                needed = length;
                break;
            }

            if (item == AofItem.Command)
            {
                position += (int)length;
                continue;
            }

            isTorn = BeginsTornBlock(bytes[position..], (int)length, bufferAt + position);
            if (isTorn)
                break;
            Execute(start, position, bufferAt, ref wholeUntil);
            if (_session.Transaction is null && AofPlace.TryRead(bytes.Slice(position, (int)length), _place, out var place))
                (_place, _hasRest) = (place, false);
            start = position += (int)length;
        }

        Execute(start, position, bufferAt, ref wholeUntil);
        if (_session.Transaction is null)
            wholeUntil = bufferAt + position;
        return position;
    }

    /// <summary>If an annotation is a checksum line, verifies its block before anything of that is executed. True: the file ends inside the block.</summary>
    private bool BeginsTornBlock(ReadOnlySpan<byte> bytes, int lineLength, long offset)
    {
        if (!AofChecksum.Begins(bytes))
            return false;
        if (!AofChecksum.TryRead(bytes[..lineLength], offset, out var expected))
            return VerifiesChecksums ? throw At(offset, "a checksum line is damaged, or bytes before it were added or removed,") : false;
        if (expected.Length > _file.End - offset - lineLength)
            return true;
        if (VerifiesChecksums && _file.Sum(offset + lineLength, expected.Length, bytes[lineLength..]) != expected)
            throw At(offset, "wrong checksum of the commands");
        return false;
    }

    private static AofItem ScanAt(ReadOnlySpan<byte> bytes, long offset, out long length)
    {
        try
        {
            return AofCommandScanner.Scan(bytes, out length);
        }
        catch (AofFormatException e)
        {
            throw At(offset, e.Message);
        }
    }

    private void Execute(int start, int end, long bufferAt, ref long wholeUntil)
    {
        if (start == end)
            return;
        _batch.Clear();
        var status = new RequestParser { BulkLengthMax = long.MaxValue }.Parse(_buffer, start, end, _batch, out var consumed);
        if (status != ParseStatus.Ok || consumed != end)
            throw At(bufferAt + consumed, "it cannot be read");
        var now = NowMs;
        for (var (index, offset) = (0, bufferAt + start); index < _batch.Count; index++)
        {
            var request = _batch[index];
            if (_session.Transaction is null)
                wholeUntil = offset;
            if (_engine.Table.FindForCall(request) is null)
                throw At(offset, $"unknown command '{Encoding.Latin1.GetString(request[0][..Math.Min(64, request[0].Length)])}'");
            var errors = _session.Reply.ErrorCount;
            if (_engine.Execute(_session, request, now) != ExecutionResult.Continue)
                throw At(offset, $"the command '{Encoding.Latin1.GetString(request[0])}' cannot be replayed");
            if (_session.Reply.ErrorCount != errors)
                FailedCount++;

            // Neither SELECT nor a transaction that is still open has changed the data.
            _hasRest = _hasRest || (_session.Transaction is null && !Ascii.EqualsIgnoreCase(request[0], "SELECT"u8));
            offset += request.Raw.Length;
        }

        _session.Output.Clear();
    }

    private long EndAtIncomplete(IDiskFile handle, long at, long size, long wholeUntil)
    {
        if (at < size)
        {
            // The buffer begins with what is incomplete.
            var rest = new byte[(int)Math.Min(size - at, 64 * ChunkSize)];
            var length = handle.Read(rest, at);
            if (!AofCommandScanner.LooksTorn(rest.AsSpan(0, length)))
                throw At(at, "a length is damaged: other commands stand where its argument should be");
        }

        return End(at, wholeUntil);
    }

    private long End(long at, long wholeUntil)
    {
        _session.IsAuthenticated = false;
        var isOpen = _session.Transaction is not null;
        _engine.Disconnect(_session);
        return isOpen ? wholeUntil : at;
    }

    private static AofFormatException At(long offset, string what) => new(string.Create(CultureInfo.InvariantCulture, $"{what} at offset {offset}"));
}
