using System.Buffers;
using System.Runtime.CompilerServices;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Restoring;

/// <summary>Presents a server's data files as a backup chain: an RDB file, the parts of an append-only file, or a <see cref="FlushedAofDirectory"/>.</summary>
internal sealed class AofChain(JobEventLoop loop, string path) : IChainReader, IDisposable
{
    private const int PieceBytes = 1024 * 1024;
    private const int MagicBytes = 8;

    private readonly List<SourceFile> _files = [];

    /// <summary>The files of commands, each with its wanted part.</summary>
    private readonly List<(SourceFile File, long Start, long End)> _logs = [];
    private readonly List<FlushOrSwapEvent> _swaps = [];
    private SourceFile? _base;
    private long _baseBytes;

    public string Path => path;

    /// <summary>The time of the flush before which the log ends, by the clock of the node that has kept the files; null for other files.</summary>
    public long? FlushedAtMs { get; private set; }

    /// <summary>The last replication position in the log; null if it has none.</summary>
    public AofPosition? Position { get; private set; }

    /// <summary>Where and how the log is damaged, so that it ends early; null if it is not. An interrupted last write is no damage.</summary>
    public string? Damage { get; private set; }

    /// <summary>The number of bytes that are replayed.</summary>
    public long Bytes => _baseBytes + LogBytes;

    /// <summary>The end of the chain, with all slots.</summary>
    public ShardRestorePosition End => new(path, LogBytes, SlotSet.All);

    private long LogBytes => _logs.Sum(log => log.End - log.Start);

    /// <summary>An RDB file without keys and without a checksum, for an append-only file that has no base.</summary>
    private static byte[] EmptySnapshot => [.. "REDIS0009"u8, 0xff, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>Opens and verifies the files of a flush. The log ends just before the flush, or before the transaction that contains it.</summary>
    public async Task OpenFlushedAsync(CancellationToken stop)
    {
        var (mark, paths) = await SourceFile.AccessAsync(loop, path, new FlushedAofDirectory(loop.Machine.Disk, path).Read)
            ?? throw new BackupException(BackupFailureKind.Damaged, $"The list of files in {path} is damaged");
        FlushedAtMs = mark.UnixMs;
        await OpenAsync(paths, mark, stop);
        if (Damage is not null)
        {
            throw new BackupException(BackupFailureKind.Damaged, Damage);
        }
    }

    /// <summary>Opens and verifies data files, given in the order in which a server loads them. The log ends where it is damaged.</summary>
    public Task OpenAsync(IReadOnlyList<string> paths, CancellationToken stop) => OpenAsync(paths, mark: null, stop);

    public Task<BackupChain> FindChainAsync(string chainId, CancellationToken stop) =>
        Task.FromResult(new BackupChain(path, "", BaseOffset: 0, _baseBytes, new("", LogBytes, 0), Replaces: null, _swaps));

    public string NameOfBase(string chainId) => _base?.Path ?? path;

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBaseAsync(string chainId, CancellationToken stop) =>
        _base?.ReadAsync(_baseBytes) ?? new ReadOnlyMemory<byte>[] { EmptySnapshot }.ToAsyncEnumerable();

    /// <summary>Reads all commands up to <see cref="End"/>, which is the only range that a restore asks for.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadLogAsync(
        string chainId, long fromOffset, long toOffset, [EnumeratorCancellation] CancellationToken stop)
    {
        var piece = new ArrayBufferWriter<byte>();
        foreach (var (file, start, end) in _logs)
        {
            var reader = await file.AccessAsync(opened => new AofItemReader(opened, start));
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

    private async Task OpenAsync(IReadOnlyList<string> paths, FlushMark? mark, CancellationToken stop)
    {
        foreach (var filePath in paths)
        {
            _files.Add(await SourceFile.OpenAsync(loop, filePath));
        }

        _baseBytes = _files.Count > 0 ? await MeasureSnapshotAsync(_files[0], stop) : 0;
        _base = _baseBytes > 0 || (_files.Count > 0 && IsNamedAsRdb(_files[0])) ? _files[0] : null;

        // A failed switch to a new increment can leave an empty file after the last one.
        var last = _files.FindLast(file => file.Length > 0);
        foreach (var file in _files)
        {
            var survey = new AofSurvey(file == _base ? _baseBytes : 0, LogBytes, Position);
            await file.AccessAsync(opened => survey.Run(opened, mark, stop));
            _logs.Add((file, survey.Start, survey.End));
            _swaps.AddRange(survey.Swaps);
            Position = survey.Position;
            var problem = survey.Problem ?? (!survey.HasMark && survey.End < file.Length && file != last ? "it ends inside a command or a transaction" : null);
            Damage = problem is null ? null : $"{file.Path} is damaged: {problem}, after {survey.End} of {file.Length} bytes";
            if (survey.HasMark || Damage is not null)
            {
                return;
            }
        }
    }

    private static bool IsNamedAsRdb(SourceFile file) => file.Path.EndsWith(".rdb", StringComparison.Ordinal);

    /// <summary>The length of the RDB with which a file begins. Before Redis 7, the commands follow it in the same file.</summary>
    private async Task<long> MeasureSnapshotAsync(SourceFile file, CancellationToken stop)
    {
        if (IsNamedAsRdb(file))
        {
            return file.Length;
        }

        var magic = new byte[MagicBytes];
        if (!RdbReader.StartsWithMagic(magic.AsSpan(0, await file.AccessAsync(opened => opened.Read(magic, 0)))))
        {
            return 0;
        }

        using var reader = new RdbSkipper(loop);
        var length = 0L;
        await ChunkedParserInput.ReadAsync(file.Path, file.ReadAsync(file.Length), TakeAsync, reader.Complete, stop);
        return length;

        ValueTask TakeAsync(ReadOnlyMemory<byte> slice)
        {
            length += reader.Feed(slice.Span);
            return ValueTask.CompletedTask;
        }
    }

    private sealed class RdbSkipper(JobEventLoop loop) : RdbKeyReader(loop)
    {
        protected override void OnValue(Keyspace.KeyValueEntry entry)
        {
            // Only the end of the RDB is wanted.
        }
    }
}
