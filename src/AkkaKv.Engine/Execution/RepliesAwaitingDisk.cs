using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Blocks a client until the file operations that its request has begun have ended. The command gives its reply of one line as usual. The whole reply,
/// which may be that of a transaction or script, is then taken back from the output, and an operation's error replaces that line.
/// </summary>
/// <remarks>A reply that waits for the catalog is held here too, because one transaction may wait for both.</remarks>
public sealed class RepliesAwaitingDisk
{
    /// <summary>How long a client waits for a disk that does not respond.</summary>
    internal const long StallMaxMs = 30_000;

    private static readonly Action<string?> Unawaited = static _ => { };

    private readonly RunningRequest _running;
    private readonly TurnRequests _turns;
    private readonly ServerStatistics _statistics;
    private readonly BlockedSessions _waiting;
    private readonly ClientSessionCloser _closer;
    private readonly CommandRunner _runner;
    private readonly List<BlockedOnDisk> _waits = [];
    private long _progress;

    internal RepliesAwaitingDisk(
        RunningRequest running, TurnRequests turns, ServerStatistics statistics, BlockedSessions waiting, ClientSessionCloser closer, CommandRunner runner)
    {
        _running = running;
        _turns = turns;
        _statistics = statistics;
        _waiting = waiting;
        _closer = closer;
        _runner = runner;
    }

    /// <summary>The wait of the running request; null if it has begun no file operation.</summary>
    internal BlockedOnDisk? Begun { get; set; }

    /// <summary>Delays the running request's reply, if there is one, until the result is called with an error reply or null.</summary>
    /// <param name="isWrite">Whether the command changes data. It has then succeeded even if the operation fails.</param>
    public Action<string?> Delay(bool isWrite = false)
    {
        // A sentinel ignores the result of its CONFIG REWRITE, and its failover must not wait for it.
        if (!_running.IsExecuting || _runner.RunningSession is not { Kind: SessionKind.Normal, IsSentinel: false, Host.CanAwaitDisk: true } session)
        {
            return Unawaited;
        }

        BlockedOnDisk wait = Begun ??= new BlockedOnDisk(session) { DeadlineMs = long.MaxValue };
        long position = session.Output.Length;
        wait.Operations++;
        wait.IsAboutData |= isWrite;
        wait.MayFail |= !isWrite;
        return error =>
        {
            if (error is not null && !isWrite)
            {
                wait.Errors[position] = error;
            }

            if (--wait.Operations == 0)
            {
                End(wait);
            }
        };
    }

    /// <summary>Delays the reply of the running transaction or script until the result is called with null, or with an error that replaces it.</summary>
    internal Action<string?> DelayForCatalog()
    {
        Action<string?> end = Delay(isWrite: true);
        BlockedOnDisk? wait = end == Unawaited ? null : Begun;
        return error =>
        {
            wait?.UnknownOutcome = error;
            end(null);
        };
    }

    /// <summary>Fails the replies for which the disk has done nothing for too long; call several times a second.</summary>
    /// <param name="progress">A number that changes whenever the disk makes progress.</param>
    /// <param name="monotonicMs">The current time.</param>
    public void CheckProgress(long progress, long monotonicMs)
    {
        for (int i = _waits.Count - 1; i >= 0; i--)
        {
            BlockedOnDisk wait = _waits[i];
            wait.StalledSinceMs = progress == _progress ? wait.StalledSinceMs ?? monotonicMs : monotonicMs;
            if (monotonicMs - wait.StalledSinceMs >= StallMaxMs)
            {
                End(wait);
            }
        }

        _progress = progress;
    }

    /// <summary>Answers the writes that have succeeded whatever the disk does. A master that is about to hand over could not answer them later.</summary>
    public void AnswerWrites()
    {
        foreach (BlockedOnDisk wait in _waits.FindAll(wait => !wait.MayFail && ReferenceEquals(wait.Session.Blocked, wait)))
        {
            if (wait.Session.Host.TryAnswerEarlierWrite())
            {
                _waits.Remove(wait);
                wait.Session.Output.Write(wait.Reply);
                _waiting.Finish(wait.Session);
                _turns.RequestTurn();
            }
        }
    }

    /// <summary>Called after a request for which <see cref="Begun"/> is set, and whose reply begins at <paramref name="start"/> of the output.</summary>
    internal ExecutionResult Block(ExecutionResult result, long start)
    {
        BlockedOnDisk wait = Begun!;
        ClientSession session = wait.Session;
        if (result != ExecutionResult.Continue || wait.Operations == 0)
        {
            return result;
        }

        wait.IsAboutData |= session.LastCommand == KnownCommands.Exec && session.HasRunDataCommand;
        (wait.Start, wait.Reply) = (start, session.Output.ToArray()[(int)start..]);
        session.Output.Truncate(start);
        _waits.Add(wait);
        _waiting.Block(session, wait);
        return ExecutionResult.Blocked;
    }

    private void End(BlockedOnDisk wait)
    {
        ClientSession session = wait.Session;
        if (!_waits.Remove(wait) || !ReferenceEquals(session.Blocked, wait))
        {
            return;
        }

        if (wait.IsAboutData && !session.Host.TryAnswerEarlierWrite())
        {
            _closer.Close(session, "the master's lease ended while its command waited for the disk");
            return;
        }

        WriteReply(wait);
        _waiting.Remove(session);

        // Announced output waits for the majority. Any other reply leaves with the rest of its batch, so SAVE works on a master that has no majority.
        if (wait.IsAboutData)
        {
            session.Host.OutputReady();
        }

        session.RaiseUnblocked();
    }

    private void WriteReply(BlockedOnDisk wait)
    {
        ClientSession session = wait.Session;
        if (wait.Operations > 0)
        {
            WriteError(session, "MISCONF The command was executed, but the disk does not respond", ErrorKind.WithheldByDisk);
            return;
        }

        if (wait.UnknownOutcome is { } unknown)
        {
            WriteError(session, unknown, ErrorKind.UnknownOutcome);
            return;
        }

        int copied = 0;
        foreach ((long position, string error) in wait.Errors)
        {
            int at = (int)(position - wait.Start);
            if (wait.Reply.AsSpan(at) is [(byte)'+' or (byte)':' or (byte)'-', ..] line)
            {
                session.Output.Write(wait.Reply.AsSpan(copied..at));
                WriteError(session, error);
                copied = at + line.IndexOf((byte)'\n') + 1;
            }
        }

        session.Output.Write(wait.Reply.AsSpan(copied));
    }

    private void WriteError(ClientSession session, string error, ErrorKind kind = ErrorKind.None)
    {
        session.Reply.Error(error, kind);
        _statistics.RecordError(session.Reply.LastErrorCode);
    }
}
