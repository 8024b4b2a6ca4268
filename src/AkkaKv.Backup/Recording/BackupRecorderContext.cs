using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Servers;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Recording;

/// <summary>The state that the parts of a running recorder share: dependencies, background tasks and current problems.</summary>
internal sealed class BackupRecorderContext(
    JobEventLoop loop, ServerConnectionOptions access, IArchiveWriter writer, RecorderOptions options, JobProgress progress, bool isContinuous)
{
    private readonly List<Task> _tasks = [];
    private readonly HashSet<(string Topic, string Message)> _logged = [];

    public JobEventLoop Loop => loop;

    public ServerConnectionOptions Access => access;

    public IArchiveWriter Writer => writer;

    public RecorderOptions Options => options;

    public JobProgress Progress => progress;

    public bool IsContinuous => isContinuous;

    /// <summary>
    /// Wakes the backup recorder when a checkpoint request or the recording of a shard's log has made progress, or a background task has ended.
    /// </summary>
    public EventLoopConditionVariable Changed { get; } = new(loop);

    /// <summary>
    /// The most recent checkpoint barrier, during which the masters delay their replies so that a restore point is consistent across shards. Because clients
    /// are waiting, the backup postpones slow work until the barrier ends.
    /// </summary>
    public CheckpointBarrier? Hold { get; set; }

    public RestorePoint? LastPoint { get; set; }

    /// <summary>When the backup recorder last made progress towards a restore point, on the monotonic clock.</summary>
    public long ProgressedAt { get; set; } = loop.NowMs;

    /// <summary>The backup recorder's most recent problem; null once that problem is resolved.</summary>
    public (string Topic, string Message)? Problem { get; private set; }

    public long ReadUnixMs() => options.Clock?.Read() ?? loop.Machine.Clock.UnixMs();

    public Task WaitForHoldAsync(CancellationToken stop) => Hold?.WaitAsync(stop) ?? Task.CompletedTask;

    /// <summary>Tracks a background task, whose exception ends the recording.</summary>
    public void Watch(Task task) => _tasks.Add(NotifyAfterAsync(task));

    /// <summary>Stops tracking the backup recorder's finished background tasks, and rethrows the exception if one has failed.</summary>
    public async Task CheckTasksAsync()
    {
        if (_tasks.Find(task => task.IsFaulted) is { } failed)
        {
            await failed;
        }

        _tasks.RemoveAll(task => task.IsCompleted);
    }

    /// <summary>Waits for the cancelled background tasks to end, so that none uses the archive writer after the recording has stopped.</summary>
    public async Task JoinAsync()
    {
        while (_tasks.Exists(task => !task.IsCompleted))
        {
            await Changed.WaitAsync(CancellationToken.None);
        }
    }

    /// <summary>
    /// Whether the backup should retry a request that a server refused. Before the first restore point, a missing permission or unknown command is a setup
    /// mistake and is not retried; later it may be a change that an operator will undo.
    /// </summary>
    public bool MayRetry(BackupException refusal) =>
        LastPoint is not null || !(refusal.Failure is BackupFailureKind.Denied or BackupFailureKind.Usage || IsUnknownCommand(refusal.Message));

    public static bool IsUnknownCommand(string error) => error.Contains("ERR unknown command", StringComparison.Ordinal);

    /// <summary>Logs a message about a problem once, and not again until that problem has been resolved.</summary>
    public void Warn(string topic, string message)
    {
        if (_logged.Add((topic, message)))
        {
            loop.Log.Warning("{0}: {1}", topic, message);
        }
    }

    /// <summary>Records and logs a problem after which the backup recorder will retry.</summary>
    public void Report(string topic, string message)
    {
        Problem = (topic, message.TrimEnd('.'));
        Warn(topic, $"{message.TrimEnd('.')}. Trying again");
    }

    public void Resolve(string topic)
    {
        if (Problem?.Topic == topic)
        {
            Problem = null;
        }

        if (_logged.RemoveWhere(entry => entry.Topic == topic) > 0)
        {
            loop.Log.Info("{0}: back to normal", topic);
        }
    }

    private async Task NotifyAfterAsync(Task task)
    {
        try
        {
            await task;
        }
        finally
        {
            Changed.Notify();
        }
    }
}
