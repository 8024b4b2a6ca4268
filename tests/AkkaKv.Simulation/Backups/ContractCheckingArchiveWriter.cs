using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;

namespace AkkaKv.Simulation.Backups;

/// <summary>An in-memory backup archive that fails the test if the backup recorder breaks the contract of <see cref="IArchiveWriter"/>.</summary>
internal sealed class ContractCheckingArchiveWriter : IArchiveWriter
{
    public JobEventLoop? Loop { get; set; }

    public List<RecordedBackupChain> Chains { get; } = [];

    public List<RestorePoint> Points { get; } = [];

    public IReadOnlyList<BackupChain> Resumable => [.. Chains.Where(chain => chain.IsOpen).Select(chain => chain.Facts)];

    public bool IsFull { get; set; }

    /// <summary>While true, any write of a base snapshot to this archive hangs.</summary>
    public bool IsStalled { get; set; }

    public IBaseSnapshotWriter BeginBase(string shard, string replicationId, long offset, long estimatedBytes = 0)
    {
        Chains.Add(new RecordedBackupChain(
            this, new BackupChain($"{Chains.Count}", shard, offset, 0, new ReplicationStreamPosition(replicationId, offset, 0), null, [])));
        return Chains[^1];
    }

    public void AppendLog(string chainId, ReadOnlySpan<byte> commands, ReplicationStreamPosition end, IReadOnlyList<FlushOrSwapEvent> events)
    {
        var chain = FindOpen(chainId);
        Assert.False(IsFull);
        Assert.Equal(chain.Facts.End.Offset + commands.Length, end.Offset);
        chain.Log.Append(Encoding.Latin1.GetString(commands));
        chain.Facts = chain.Facts with { End = end, Events = [.. chain.Facts.Events, .. events] };
    }

    public void MarkReplacement(string chainId, string formerChainId)
    {
        var (next, former) = (FindOpen(chainId), FindOpen(formerChainId).Facts);
        Assert.InRange(next.Facts.BaseOffset, former.BaseOffset, former.End.Offset);
        next.Facts = next.Facts with { Replaces = formerChainId };
    }

    public void AddPoint(RestorePoint point)
    {
        Assert.True(Points.Count == 0 || Points[^1].TimeMs < point.TimeMs);
        Assert.True(new SlotSet(point.Shards.SelectMany(shard => shard.Slots.Ranges)).IsAll);
        Assert.Equal(SlotSet.All.Count, point.Shards.Sum(shard => shard.Slots.Count));
        foreach (var shard in point.Shards)
        {
            Assert.InRange(shard.Offset, FindOpen(shard.ChainId).Facts.BaseOffset, FindOpen(shard.ChainId).Facts.End.Offset);
        }

        Points.Add(point);
    }

    public void EndChain(string chainId) => FindOpen(chainId).IsOpen = false;

    /// <summary>Counts the occurrences of a text in the recorded logs, up to a restore point.</summary>
    public int Count(RestorePoint point, string text) => point.Shards.Sum(shard =>
    {
        var chain = Chains.Single(known => known.ChainId == shard.ChainId);
        return chain.Log.ToString(0, (int)(shard.Offset - chain.Facts.BaseOffset)).AsSpan().Count(text);
    });

    public bool HasLogged(string text) => Chains.Exists(chain => chain.Log.ToString().Contains(text, StringComparison.Ordinal));

    private RecordedBackupChain FindOpen(string chainId) => Chains.Single(chain => chain.ChainId == chainId && chain.IsOpen);

    public sealed class RecordedBackupChain(ContractCheckingArchiveWriter archive, BackupChain facts) : IBaseSnapshotWriter
    {
        public BackupChain Facts { get; set; } = facts;

        public StringBuilder Log { get; } = new();

        /// <summary>Whether this backup chain (a snapshot and the command log after it) has its complete snapshot and has not been ended.</summary>
        public bool IsOpen { get; set; }

        public string ChainId => Facts.Id;

        public long SentBytes => 0;

        public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop)
        {
            while (archive.IsStalled)
            {
                await archive.Loop!.DelayAsync(100, stop);
            }

            Facts = Facts with { BaseBytes = Facts.BaseBytes + bytes.Length };
        }

        public Task CompleteAsync(CancellationToken stop)
        {
            IsOpen = true;
            return Task.CompletedTask;
        }

        public void Dispose()
        {
        }
    }
}
