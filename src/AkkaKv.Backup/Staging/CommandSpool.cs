using System.Buffers;
using System.Runtime.InteropServices;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Staging;

/// <summary>Receives a spooled command, which is valid only during the call.</summary>
internal delegate void SpooledCommandHandler(int database, int label, in RequestArguments command);

/// <summary>
/// A sequence of commands, each with its database and a label of the owner's choice. All but the last chunk are in a file, which several spools may share.
/// </summary>
internal sealed class CommandSpool(SpoolFile file, int chunkBytes = CommandSpool.ChunkBytesMax)
{
    public const int ChunkBytesMax = 256 * 1024;

    private readonly List<SpoolFile.Chunk> _chunks = [];
    private readonly RequestBuilder _request = new();

    /// <summary>Chunks that have filled up since room was last made, as within one large value.</summary>
    private readonly Queue<byte[]> _unwritten = [];
    private ArrayBufferWriter<byte> _tail = new();

    /// <summary>The total length of the commands' arguments.</summary>
    public long Bytes { get; private set; }

    public long Count { get; private set; }

    public bool IsFull => _unwritten.Count > 0 || _tail.WrittenCount >= chunkBytes;

    public void Add(int database, int label, in RequestArguments command)
    {
        if (_tail.WrittenCount >= chunkBytes)
        {
            _unwritten.Enqueue(_tail.WrittenSpan.ToArray());
            _tail.ResetWrittenCount();
        }

        var length = command.TotalLength + (sizeof(int) * (3L + command.Count));
        if (_tail.WrittenCount + length > Array.MaxLength)
        {
            throw new BackupException(BackupFailureKind.Other, "The source has a value of more than 2 GB, which cannot be restored.");
        }

        var rest = _tail.GetSpan((int)length);
        Put(ref rest, database);
        Put(ref rest, label);
        Put(ref rest, command.Count);
        for (var i = 0; i < command.Count; i++)
        {
            var argument = command[i];
            Put(ref rest, argument.Length);
            argument.CopyTo(rest);
            rest = rest[argument.Length..];
        }

        _tail.Advance((int)length);
        (Bytes, Count) = (Bytes + command.TotalLength, Count + 1);
    }

    public async ValueTask MakeRoomAsync(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        if (!IsFull)
        {
            return;
        }

        while (_unwritten.TryDequeue(out var bytes))
        {
            _chunks.Add(await file.AppendAsync(bytes));
        }

        _chunks.Add(await file.AppendAsync(_tail.WrittenMemory));
        _tail = _tail.Capacity > 4 * chunkBytes ? new() : _tail;
        _tail.ResetWrittenCount();
    }

    /// <summary>Passes all commands on in order, and awaits <paramref name="makeRoom"/> after each.</summary>
    public async Task ReadAsync(SpooledCommandHandler take, Func<ValueTask> makeRoom, CancellationToken stop)
    {
        await MakeRoomAsync(stop);
        var buffer = GC.AllocateUninitializedArray<byte>(_chunks.Select(chunk => chunk.Length).DefaultIfEmpty().Max());
        for (var index = 0; index <= _chunks.Count; index++)
        {
            stop.ThrowIfCancellationRequested();
            var rest = index < _chunks.Count ? await file.ReadAsync(_chunks[index], buffer) : _tail.WrittenMemory;
            while (!rest.IsEmpty)
            {
                rest = rest[^PassFirst(rest.Span, take)..];
                await makeRoom();
            }
        }

        _request.Clear();
    }

    private static void Put(ref Span<byte> rest, int number)
    {
        MemoryMarshal.Write(rest, number);
        rest = rest[sizeof(int)..];
    }

    private static int Take(ref ReadOnlySpan<byte> rest)
    {
        var number = MemoryMarshal.Read<int>(rest);
        rest = rest[sizeof(int)..];
        return number;
    }

    /// <summary>Returns the number of bytes that follow the command.</summary>
    private int PassFirst(ReadOnlySpan<byte> rest, SpooledCommandHandler take)
    {
        var (database, label) = (Take(ref rest), Take(ref rest));
        _request.Clear();
        for (var count = Take(ref rest); count > 0; count--)
        {
            var length = Take(ref rest);
            _request.Add(rest[..length]);
            rest = rest[length..];
        }

        take(database, label, _request.Build());
        return rest.Length;
    }
}
