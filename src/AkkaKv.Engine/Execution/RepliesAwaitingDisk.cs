using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Blocks a client until the file operations that its request has begun have ended. The command gives its reply of one line as usual. The whole reply,
/// which may be that of a transaction or script, is then taken back from the output, and an operation's error replaces that line.
/// </summary>
public sealed class RepliesAwaitingDisk
{
    /// <summary>How long a client waits for a disk that does not respond.</summary>
    internal const long StallMaxMs = 30_000;

    private static readonly Action<string?> Unawaited = static _ => { };

    private readonly CommandEngine _engine;
    private readonly List<BlockedOnDisk> _waiting = [];
    private long _progress;

    internal RepliesAwaitingDisk(CommandEngine engine) => _engine = engine;

    /// <summary>The wait of the running request; null if it has begun no file operation.</summary>
    internal BlockedOnDisk? Begun { get; set; }

    /// <summary>Delays the running request's reply, if there is one, until the result is called with an error reply or null.</summary>
    /// <param name="isWrite">Whether the command changes data. It has then succeeded even if the operation fails.</param>
    public Action<string?> Delay(bool isWrite = false)
    {
        // A sentinel ignores the result of its CONFIG REWRITE, and its failover must not wait for it.
        if (_engine.RunningSession is not { Kind: SessionKind.Normal, IsSentinel: false, Host.CanAwaitDisk: true } session)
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

    /// <summary>Fails the replies for which the disk has done nothing for too long; call several times a second.</summary>
    /// <param name="progress">A number that changes whenever the disk makes progress.</param>
    /// <param name="monotonicMs">The current time.</param>
    public void CheckProgress(long progress, long monotonicMs)
    {
        for (int i = _waiting.Count - 1; i >= 0; i--)
        {
            BlockedOnDisk wait = _waiting[i];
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
        foreach (BlockedOnDisk wait in _waiting.FindAll(wait => !wait.MayFail && ReferenceEquals(wait.Session.Blocked, wait)))
        {
            if (wait.Session.Host.TryAnswerEarlierWrite())
            {
                _waiting.Remove(wait);
                wait.Session.Output.Write(wait.Reply);
                _engine.Waiting.Finish(wait.Session);
                _engine.Housekeeping.RequestTurn();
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

        wait.IsAboutData |= session.LastCommand == _engine.ExecRow && session.HasRunDataCommand;
        (wait.Start, wait.Reply) = (start, session.Output.ToArray()[(int)start..]);
        session.Output.Truncate(start);
        _waiting.Add(wait);
        _engine.Block(session, wait);
        return ExecutionResult.Blocked;
    }

    private void End(BlockedOnDisk wait)
    {
        ClientSession session = wait.Session;
        if (!_waiting.Remove(wait) || !ReferenceEquals(session.Blocked, wait))
        {
            return;
        }

        if (wait.IsAboutData && !session.Host.TryAnswerEarlierWrite())
        {
            _engine.Closing.Close(session, "the master's lease ended while its command waited for the disk");
            return;
        }

        WriteReply(wait);
        _engine.Waiting.Remove(session);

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
            WriteError(session, "MISCONF The command was executed, but the disk does not respond");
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

    private void WriteError(ClientSession session, string error)
    {
        session.Reply.Error(error);
        _engine.Statistics.RecordError(session.Reply.LastErrorCode);
    }
}
