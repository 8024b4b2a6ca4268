using AkkaKv.Backup.Servers;
using AkkaKv.Client;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Recording;

/// <summary>Reads the clocks of the source's masters, as a second opinion on the local one.</summary>
internal sealed class SourceClockReader(JobEventLoop loop, ClusterFinder finder, ServerConnectionOptions access)
{
    private const long RoundTripMaxMs = 2_000;
    private const long RetryDelayMs = 200;

    /// <summary>Returns the median of the masters' Unix times; null if none tells its time, or none can be reached for a minute.</summary>
    public async Task<long?> ReadAsync(CancellationToken stop)
    {
        for (var startedAt = loop.NowMs; loop.NowMs - startedAt < ClusterBackupRecorder.NoProgressTimeoutMs; await loop.DelayAsync(RetryDelayMs, stop))
        {
            try
            {
                var readings = (await finder.FindAsync(stop)).Masters.Select(master => ReadOffsetAsync(master.Address, stop)).ToList();
                var all = Task.WhenAll(readings);
                await Task.WhenAny([all]);
                var offsets = await (readings.FindAll(one => one.IsCompletedSuccessfully) is { Count: > 0 } answered ? Task.WhenAll(answered) : all);
                return offsets.OfType<long>().Order().ToList() is { Count: > 0 } known ? loop.NowMs + known[known.Count / 2] : null;
            }
            catch (BackupException e)
            {
                // The recorder reports problems with the source.
                if (!e.IsTransient)
                {
                    break;
                }
            }
        }

        return null;
    }

    /// <summary>Returns the offset of a master's clock from the local monotonic clock.</summary>
    private async Task<long?> ReadOffsetAsync(HostPort master, CancellationToken stop)
    {
        using var connection = await ServerConnection.OpenAsync(loop, access, master, stop);
        var askedAt = loop.NowMs;
        var info = new ParsedInfoReply((await connection.RequireAsync(["INFO", "server"], stop)).Text);
        return loop.NowMs - askedAt <= RoundTripMaxMs
            ? (info.Integer("server_time_usec") / 1000) - ((askedAt + loop.NowMs) / 2)
            : throw new BackupException(BackupFailureKind.Unreachable, $"{master} has told its time too late");
    }
}
