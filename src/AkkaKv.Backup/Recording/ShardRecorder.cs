using AkkaKv.Backup.Servers;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Recording;

/// <summary>
/// Takes one shard's checkpoints, and passes them to the shard's current backup chain (a snapshot and its log) and to any chain that is about to replace it.
/// </summary>
/// <remarks>A follower takes a new snapshot when the log exceeds both the last snapshot and 64 MB, or after half the retention.</remarks>
internal sealed class ShardRecorder(BackupRecorderContext run, ClusterLayoutMonitor cluster, string name, CancellationToken stop) : IDisposable
{
    private const long RetryMs = 200;
    private const long ReplacementLagMaxMs = 500;

    private readonly CancellationTokenSource _closed = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private readonly string _topic = $"Master of {name}";
    private IReadOnlyList<string> _users = [];
    private IReadOnlyList<string> _settings = [];
    private MasterCheckpointClient? _probe;
    private BackupChainRecorder? _replacement;
    private long _retryAt = long.MinValue;
    private bool _isBusy;

    public string Name => name;

    public BackupChainRecorder Feed { get; private set; } = new(run, name, stop);

    /// <summary>The last checkpoint; null after a failure.</summary>
    public MasterOffsetCheckpoint? Last { get; private set; }

    /// <summary>How long the last successful checkpoint took.</summary>
    public long LatencyMs { get; private set; }

    /// <summary>Whether the backup can take a checkpoint of this shard now: its master is connected, and no other call to it is in progress.</summary>
    public bool IsAvailable => _probe is not null && !_isBusy;

    public bool IsRebasing => _replacement is not null;

    /// <summary>Connects to the given master in the background, unless already connected to it.</summary>
    public void Follow(HostPort master)
    {
        if (_probe is not null && _probe.Address != master)
        {
            Disconnect();
        }

        if (_probe is null && !_isBusy && run.Loop.NowMs >= _retryAt)
        {
            run.Watch(ConnectAsync(master, _closed.Token));
        }
    }

    /// <summary>
    /// Takes a backup checkpoint of the shard's replication offset. The request to the master is sent before the first await. Requires
    /// <see cref="IsAvailable"/>.
    /// </summary>
    public async Task TakeCheckpointAsync(CheckpointRound round, bool isOwner, CheckpointBarrier? hold)
    {
        _isBusy = true;
        round.Outstanding++;
        var checkpoint = await AskAsync(_probe!, round, isOwner, hold, _closed.Token);
        if (checkpoint is null)
        {
            return;
        }

        (Last, LatencyMs) = (checkpoint, run.Loop.NowMs - round.StartedAt);
        run.Resolve(_topic);
        round.Answers.Add((this, checkpoint));
        FinishRebase();
        Feed.Commit(checkpoint);
        _replacement?.Commit(checkpoint);
    }

    /// <summary>
    /// Takes a new base snapshot over a second replication link. Restore points keep using the old snapshot and its log until the new snapshot's log has caught
    /// up.
    /// </summary>
    public void BeginRebase() => _replacement = new BackupChainRecorder(run, name, stop);

    /// <summary>Ends the recording of the shard's snapshots and logs, after the shard has left the cluster.</summary>
    public void EndChains()
    {
        Feed.EndChain();
        _replacement?.EndChain();
    }

    public void Dispose()
    {
        _closed.Cancel();
        _closed.Dispose();
        Disconnect();
        Feed.Dispose();
        _replacement?.Dispose();
    }

    private async Task<MasterOffsetCheckpoint?> AskAsync(
        MasterCheckpointClient probe, CheckpointRound round, bool isOwner, CheckpointBarrier? hold, CancellationToken closed)
    {
        try
        {
            var checkpoint = await probe.TakeAsync(round, isOwner, hold, closed);
            (_users, _settings) = await probe.ReadCatalogAsync(_users, _settings, mustBeFresh: round.SeeksPoint && !run.IsContinuous, closed);
            (checkpoint.Users, checkpoint.Settings) = (_users, _settings);
            return checkpoint;
        }
        catch (BackupException e) when (run.MayRetry(e))
        {
            hold?.End();
            (isOwner ? round.Transactions : null)?.Answers.End();
            Fail(e);
            return null;
        }
        finally
        {
            _isBusy = false;
            round.Outstanding--;
        }
    }

    private void FinishRebase()
    {
        if (_replacement is null)
        {
            return;
        }

        // If the current backup chain (a snapshot and its log) has broken off, discard the chain that was to replace it: the current chain's replication link
        // is already taking a new snapshot.
        var unused = _replacement;
        if (Feed.Log is { } former)
        {
            if (_replacement is not { IsStreaming: true, Log: { } next } || next.ReachedMs < former.ReachedMs - ReplacementLagMaxMs)
            {
                return;
            }

            if (former.End.ReplicationId != next.End.ReplicationId || former.End.Offset < next.BaseOffset)
            {
                return;
            }

            run.Writer.MarkReplacement(next.Id, former.Id);
            (unused, Feed) = (Feed, _replacement);
        }

        _replacement = null;
        unused.Dispose();
        unused.EndChain();
    }

    private async Task ConnectAsync(HostPort master, CancellationToken closed)
    {
        _isBusy = true;
        try
        {
            _probe = new MasterCheckpointClient(run, await ServerConnection.OpenAsync(run.Loop, run.Access, master, closed), cluster);
        }
        catch (BackupException e) when (run.MayRetry(e))
        {
            Fail(e);
        }

        _isBusy = false;
    }

    private void Fail(BackupException cause)
    {
        run.Report(_topic, cause.Message);
        Disconnect();
        _retryAt = run.Loop.NowMs + RetryMs;
        cluster.IsSuspect = true;
    }

    private void Disconnect()
    {
        _probe?.Dispose();
        (_probe, Last) = (null, null);
    }
}
