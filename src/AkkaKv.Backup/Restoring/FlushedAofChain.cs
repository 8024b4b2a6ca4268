using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Persistence.Aof;

namespace AkkaKv.Backup.Restoring;

/// <summary>Presents a <see cref="FlushedAofDirectory"/> as a backup chain, whose log ends just before the flush or the transaction that contains it.</summary>
internal sealed class FlushedAofChain(JobEventLoop loop, string path) : IChainReader, IDisposable
{
    private const int PieceBytes = 1024 * 1024;

    private readonly List<SourceFile> _files = [];

    /// <summary>The files of commands, each with the offset at which its wanted part ends.</summary>
    private readonly List<(SourceFile File, long End)> _logs = [];
    private readonly List<FlushOrSwapEvent> _swaps = [];
    private SourceFile? _base;

    /// <summary>The time of the flush, by the clock of the node that has kept the files.</summary>
    public long FlushedAtMs { get; private set; }

    /// <summary>The number of bytes that are replayed.</summary>
    public long Bytes => (_base?.Length ?? 0) + LogBytes;

    /// <summary>The end of the chain, with all slots.</summary>
    public ShardRestorePosition End => new(path, LogBytes, SlotSet.All);

    private long LogBytes => _logs.Sum(log => log.End);

    /// <summary>An RDB file without keys and without a checksum, for an append-only file that has no base.</summary>
    private static byte[] EmptySnapshot => [.. "REDIS0009"u8, 0xff, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>Opens and verifies the files, and finds the flush.</summary>
    public async Task OpenAsync(CancellationToken stop)
    {
        var (mark, paths) = await SourceFile.AccessAsync(loop, path, new FlushedAofDirectory(loop.Machine.Disk, path).Read)
            ?? throw new BackupException(BackupFailureKind.Damaged, $"The list of files in {path} is damaged");
        FlushedAtMs = mark.UnixMs;
        foreach (var filePath in paths)
        {
            var file = await SourceFile.OpenAsync(loop, filePath);
            _files.Add(file);
            if (_files.Count == 1 && filePath.EndsWith(".rdb", StringComparison.Ordinal))
            {
                _base = file;
                continue;
            }

            var (end, hasMark) = await file.AccessAsync(opened => Survey(new AofItemReader(opened), mark, stop));
            if (!hasMark && end < file.Length && _files.Count < paths.Length)
            {
                throw new BackupException(BackupFailureKind.Damaged, $"{filePath} is damaged: it ends inside a command or a transaction");
            }

            _logs.Add((file, end));
            if (hasMark)
            {
                break;
            }
        }
    }

    public Task<BackupChain> FindChainAsync(string chainId, CancellationToken stop) =>
        Task.FromResult(new BackupChain(path, "", BaseOffset: 0, _base?.Length ?? 0, new("", LogBytes, 0), Replaces: null, _swaps));

    public string NameOfBase(string chainId) => _base?.Path ?? path;

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBaseAsync(string chainId, CancellationToken stop) =>
        _base?.ReadAsync() ?? new ReadOnlyMemory<byte>[] { EmptySnapshot }.ToAsyncEnumerable();

    /// <summary>Reads all commands up to <see cref="End"/>, which is the only range that a restore asks for.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadLogAsync(
        string chainId, long fromOffset, long toOffset, [EnumeratorCancellation] CancellationToken stop)
    {
        var piece = new ArrayBufferWriter<byte>();
        foreach (var (file, end) in _logs)
        {
            var reader = await file.AccessAsync(opened => new AofItemReader(opened));
            while (reader.Offset < end)
            {
                stop.ThrowIfCancellationRequested();
                yield return await file.AccessAsync(_ => ReadCommands(reader, end, piece));
            }
        }
    }

    public void Dispose() => _files.ForEach(file => file.Dispose());

    private static ReadOnlyMemory<byte> ReadCommands(AofItemReader reader, long end, ArrayBufferWriter<byte> piece)
    {
        piece.ResetWrittenCount();
        while (reader.Offset < end && piece.WrittenCount < PieceBytes)
        {
            switch (reader.Read(out var item))
            {
                case AofItemKind.Command:
                    piece.Write(item);
                    break;
                case AofItemKind.Incomplete:
                    throw new AofFormatException("it has become shorter");
            }
        }

        return piece.WrittenMemory;
    }

    /// <summary>Finds where the last whole transaction before the mark ends, or before the end of a file without the mark, and notes the SWAPDBs.</summary>
    /// <remarks>A later mark counts too: a node that died before it had written the flush gets it again from its master.</remarks>
    private (long End, bool HasMark) Survey(AofItemReader reader, FlushMark mark, CancellationToken stop)
    {
        var (end, isInTransaction) = (0L, false);
        var parser = new ReplicationCommandAssembler();
        List<FlushOrSwapEvent> pendingSwaps = [];
        for (var kind = reader.Read(out var item); kind != AofItemKind.Incomplete; kind = reader.Read(out item))
        {
            stop.ThrowIfCancellationRequested();
            if (kind == AofItemKind.Annotation && FlushMark.Read(item) is { } found && (found == mark || found.UnixMs > mark.UnixMs))
            {
                while (reader.IsInsideBlock && reader.Read(out _) != AofItemKind.Incomplete)
                {
                    // The rest of the block is read only for its checksum.
                }

                return (end, HasMark: true);
            }

            if (kind == AofItemKind.Command)
            {
                var command = parser.Parse(item)[0];
                isInTransaction = Ascii.EqualsIgnoreCase(command[0], "MULTI"u8) || (isInTransaction && !Ascii.EqualsIgnoreCase(command[0], "EXEC"u8));
                if (command.Count == 3 && Ascii.EqualsIgnoreCase(command[0], "SWAPDB"u8))
                {
                    int[] databases = [ReplicationCommandClassifier.Number(command[1]), ReplicationCommandClassifier.Number(command[2])];
                    pendingSwaps.Add(new FlushOrSwapEvent("SWAPDB", LogBytes + end, TimeMs: 0, Client: "", databases));
                }
            }

            if (!isInTransaction)
            {
                end = reader.Offset;
                _swaps.AddRange(pendingSwaps);
                pendingSwaps.Clear();
            }
        }

        return (end, HasMark: false);
    }
}
