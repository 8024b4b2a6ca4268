using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// The part of a copy's cutover that runs while writes to the source cluster are paused. After a transient failure the cutover may be tried again.
/// </summary>
internal sealed class Cutover(JobEventLoop loop, CopyStagingArchive work, LiveCopyTargetCluster standby, CutoverWritePause pause, JobProgress progress)
{
    private const long PointWaitMaxMs = 5_000;

    /// <summary>An upper bound for the bytes that heartbeats add to the log while the source is paused.</summary>
    private const int IdleLogBytesMax = 1 << 20;

    /// <summary>
    /// Applies the paused source's last writes to the target, and returns digests of both clusters' data. Throws if either cluster's data changed while the
    /// digests were computed.
    /// </summary>
    public async Task<(SlotDigests Source, SlotDigests Target)> CompareAsync(
        LiveCopyClusterReader source, LiveCopyClusterReader target, CancellationToken abort)
    {
        var last = await TakePointAsync();
        foreach (var shard in last.Shards)
        {
            await FindPathAsync(standby.Applied!, shard);
        }

        await standby.AdvanceAsync(last, abort);

        progress.Begin("comparing");
        var (nowMs, clears) = (loop.Machine.Clock.UnixMs(), standby.Clears);
        var digests = await Task.WhenAll(source.DigestAsync(last.Placement, nowMs, pause.Lost), target.DigestAsync(last.Placement, nowMs, pause.Lost));

        var after = await TakePointAsync();
        foreach (var shard in after.Shards)
        {
            await RequireIdleAsync(await FindPathAsync(last, shard));
        }

        await standby.ProbeAsync(abort);
        await standby.AdvanceAsync(after, abort);
        if (standby.Clears != clears)
        {
            throw RetryableError("The target has lost data during the comparison");
        }

        await pause.ReadOffsetsAsync();
        return (digests[0], digests[1]);
    }

    private static BackupException RetryableError(string reason) => new(BackupFailureKind.Unreachable, reason);

    /// <summary>Waits for a new restore point that includes all writes of the paused masters.</summary>
    private async Task<RestorePoint> TakePointAsync()
    {
        var masters = await pause.ReadOffsetsAsync();
        var nowMs = loop.Machine.Clock.UnixMs();
        return await work.WaitAsync(
            point => point.TimeMs > nowMs && point.Shards.Count == masters.Count && point.Shards.All(IsLevel), PointWaitMaxMs, pause.Lost)
            ?? throw RetryableError("The source's last writes have not arrived, or its slots are moving");

        bool IsLevel(ShardRestorePosition shard) => masters.Exists(master => master.Slots.Equals(shard.Slots) && master.Offset <= shard.Offset);
    }

    /// <summary>
    /// Finds the part of the replication log to replay to bring a shard from one restore point to a later one. Throws if there is none, because rebuilding the
    /// shard from a snapshot would take too long while the source cluster's writes are paused.
    /// </summary>
    private async Task<LogReplayPlan> FindPathAsync(RestorePoint from, ShardRestorePosition to) =>
        await LogReplayPlan.FindAsync(work.Reader, from, to, pause.Lost) is { } path && path.Start.Slots.Equals(to.Slots)
            ? path
            : throw RetryableError("The source's masters or slots have changed");

    /// <summary>
    /// Throws if the source's replication log contains a write made during the pause. Comparing offsets is not enough, because a paused master goes on sending
    /// heartbeats.
    /// </summary>
    private async Task RequireIdleAsync(LogReplayPlan path)
    {
        const string Written = "The source has taken writes during the pause";
        if (path.Steps.Sum(step => step.To - step.From) > IdleLogBytesMax)
        {
            throw RetryableError(Written);
        }

        byte[] log = [];
        foreach (var (chainId, from, to) in path.Steps)
        {
            await foreach (var piece in work.Reader.ReadLogAsync(chainId, from, to, pause.Lost))
            {
                log = [.. log, .. piece.Span];
            }
        }

        var reader = new ReplyReader();
        for (var at = 0; at < log.Length;)
        {
            if (reader.Read(log, ref at, out var command) != ParseStatus.Ok || command.Items is not [var name, ..] || !IsHarmless(name.Text))
            {
                throw RetryableError(Written);
            }
        }

        // These commands change no keys. ACL, CONFIG and SCRIPT appear because a master resends its users, settings and scripts after each snapshot, including
        // the one taken to compare source and target.
        static bool IsHarmless(string name) =>
            name.ToUpperInvariant() is "PING" or "REPLCONF" or "SELECT" or "PUBLISH" or "SPUBLISH" or "ACL" or "CONFIG" or "SCRIPT" or "MULTI" or "EXEC";
    }
}
