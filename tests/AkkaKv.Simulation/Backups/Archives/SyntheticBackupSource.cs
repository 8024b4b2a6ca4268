using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Backups.Archives;

/// <summary>
/// Feeds an archive writer with synthetic snapshots and command logs of two shards. Their content is derived from the replication offsets, so any restore point
/// can be verified.
/// </summary>
internal sealed class SyntheticBackupSource(JobEventLoop loop, ArchiveWriter writer)
{
    public const int CommandBytes = 32;

    private readonly ShardRestorePosition[] _shards = [new("", 0, new([new SlotRange(0, 99)])), new("", 0, new([new SlotRange(100, KeySlot.Count - 1)]))];

    public ArchiveWriter Writer => writer;

    public IReadOnlyList<string> Users { get; set; } = ["user default on nopass ~* +@all", "user zo\u00eb off"];

    public static string Describe(RestorePoint? point) =>
        point is null ? "none" : $"{string.Join(' ', point.Shards)} {point.IsOrdered} {string.Join(',', point.Users)}";

    public static async Task CheckAsync(IArchiveReader reader, RestorePoint point)
    {
        foreach (var (shard, position) in point.Shards.Index())
        {
            var chain = await reader.FindChainAsync(position.ChainId, default);
            Assert.Equal(Base(shard, chain.BaseOffset), await CollectAsync(reader.ReadBaseAsync(chain.Id, default)));
            var middle = (chain.BaseOffset + position.Offset) / 2;
            byte[] log = [.. await CollectAsync(reader.ReadLogAsync(chain.Id, chain.BaseOffset, middle, default)),
                .. await CollectAsync(reader.ReadLogAsync(chain.Id, middle, position.Offset, default))];
            Assert.True(Log(shard, chain.BaseOffset, position.Offset).AsSpan().SequenceEqual(log));
        }
    }

    public static async Task<byte[]> CollectAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        using var bytes = new MemoryStream();
        await foreach (var piece in pieces)
        {
            bytes.Write(piece.Span);
        }

        return bytes.ToArray();
    }

    public async Task StartAsync()
    {
        for (var shard = 0; shard < _shards.Length; shard++)
        {
            if (writer.Resumable.SingleOrDefault(chain => chain.Shard == $"shard-{shard}") is { } resumed)
            {
                _shards[shard] = _shards[shard] with { ChainId = resumed.Id, Offset = resumed.End.Offset };
            }
            else
            {
                await RebaseAsync(shard);
            }
        }
    }

    public async Task RebaseAsync(int shard, byte[]? bytes = null)
    {
        var former = _shards[shard];
        using var upload = writer.BeginBase($"shard-{shard}", "history", former.Offset);
        await upload.WriteAsync(bytes ?? Base(shard, former.Offset), default);
        await upload.CompleteAsync(default);
        _shards[shard] = former with { ChainId = upload.ChainId };
        if (former.ChainId == "")
        {
            return;
        }

        writer.MarkReplacement(upload.ChainId, former.ChainId);
        writer.EndChain(former.ChainId);
    }

    public void Write(int shard, int commands) => Append(shard, Log(shard, _shards[shard].Offset, _shards[shard].Offset + (commands * CommandBytes)));

    public void WriteEvent(int shard, string command, long timeMs, params int[] databases) =>
        Append(shard, Log(shard, _shards[shard].Offset, _shards[shard].Offset + CommandBytes),
            new FlushOrSwapEvent(command, _shards[shard].Offset, timeMs, $"client of {shard}", databases));

    public void Append(int shard, byte[] bytes, params FlushOrSwapEvent[] events)
    {
        _shards[shard] = _shards[shard] with { Offset = _shards[shard].Offset + bytes.Length };
        writer.AppendLog(_shards[shard].ChainId, bytes, new ReplicationStreamPosition("history", _shards[shard].Offset, 3), events);
    }

    public RestorePoint AddPoint(long? timeMs = null)
    {
        var point = new RestorePoint(timeMs ?? loop.Machine.Clock.UnixMs(), [.. _shards], IsOrdered: true, Users);
        writer.AddPoint(point);
        return point;
    }

    /// <summary>Advances the simulation by 100 ms, writes commands to both shards, and adds a restore point to the backup.</summary>
    public async Task<RestorePoint> StepAsync(int commands = 1)
    {
        await loop.DelayAsync(100, default);
        Write(0, commands);
        Write(1, commands);
        return AddPoint();
    }

    private static byte[] Base(int shard, long offset) =>
        [.. "REDIS0009"u8, 0, 1, (byte)('a' + shard), 10, .. Encoding.ASCII.GetBytes($"{offset:D10}"), 0xFF, .. new byte[8]];

    private static byte[] Log(int shard, long from, long to)
    {
        var text = new StringBuilder();
        for (var offset = from; offset < to; offset += CommandBytes)
        {
            text.Append($"*2\r\n$4\r\nINCR\r\n$11\r\n{shard}{offset:D10}\r\n");
        }

        return Encoding.ASCII.GetBytes(text.ToString());
    }
}
