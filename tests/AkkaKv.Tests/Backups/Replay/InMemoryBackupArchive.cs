using AkkaKv.Backup;
using AkkaKv.Backup.Archives;

namespace AkkaKv.Tests.Backups.Replay;

/// <summary>
/// An in-memory backup archive that a test fills with backup chains (a snapshot and the commands after it) and restore points. It returns data in chunks that
/// deliberately end in the middle of commands.
/// </summary>
internal sealed class InMemoryBackupArchive : IArchiveReader
{
    private const int PieceBytes = 997;

    private readonly Dictionary<string, (BackupChain Chain, byte[] Base, List<byte> Log)> _chains = [];

    public List<RestorePoint> Points { get; } = [];

    public int BaseReads { get; private set; }

    /// <summary>
    /// Adds a backup chain whose snapshot was taken at the current end of <paramref name="stream"/>, and returns the chain's id. The test may append to
    /// <paramref name="stream"/> and <paramref name="events"/> later.
    /// </summary>
    public string Add(byte[] rdb, List<byte> stream, List<FlushOrSwapEvent> events, string? replaces = null)
    {
        var id = $"chain-{_chains.Count}";
        _chains[id] = (new BackupChain(id, id, stream.Count, rdb.Length, new ReplicationStreamPosition("", long.MaxValue, 0), replaces, events), rdb, stream);
        return id;
    }

    public Task<(RestorePoint? Before, RestorePoint? After)> FindPointsAsync(long timeMs, CancellationToken stop) =>
        Task.FromResult((Points.FindLast(point => point.TimeMs <= timeMs), Points.Find(point => point.TimeMs >= timeMs)));

    public Task<BackupChain> FindChainAsync(string chainId, CancellationToken stop) => _chains.TryGetValue(chainId, out var found)
        ? Task.FromResult(found.Chain with { Events = [.. found.Chain.Events.Where(it => it.Offset >= found.Chain.BaseOffset)] })
        : throw new BackupException(BackupFailureKind.Damaged, $"{chainId} is missing");

    public string NameOfBase(string chainId) => $"{chainId}.rdb";

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBaseAsync(string chainId, CancellationToken stop)
    {
        BaseReads++;
        return Cut(_chains[chainId].Base);
    }

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadLogAsync(string chainId, long fromOffset, long toOffset, CancellationToken stop)
    {
        Assert.InRange(fromOffset, _chains[chainId].Chain.BaseOffset, toOffset);
        return Cut([.. _chains[chainId].Log[(int)fromOffset..(int)toOffset]]);
    }

    private static IAsyncEnumerable<ReadOnlyMemory<byte>> Cut(byte[] bytes) =>
        bytes.Chunk(PieceBytes).Select(piece => (ReadOnlyMemory<byte>)piece).ToAsyncEnumerable();
}
