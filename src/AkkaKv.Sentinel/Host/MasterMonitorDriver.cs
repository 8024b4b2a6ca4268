using System.Text;
using AkkaKv.Cluster;
using AkkaKv.Definitions.Table;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Requests;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// Feeds inputs to a <see cref="MasterMonitor"/> and performs the resulting effects in order. When the monitor asks for its state to be saved, later effects
/// wait until the sentinel has written that state to disk.
/// </summary>
/// <param name="monitor">The state machine that monitors one master.</param>
/// <param name="links">The monitor's connections to data nodes.</param>
/// <param name="sentinel">The sentinel's mailbox, which saves the monitor's state and carries messages to peers, nodes and clients.</param>
/// <param name="slotMap">Returns the version of the slot map for lease grants.</param>
/// <param name="turns">The actor's timers.</param>
/// <param name="clock">The sentinel's clock.</param>
internal sealed class MasterMonitorDriver(
    MasterMonitor monitor, MasterMonitorConnections links, IMailbox sentinel, Func<long> slotMap, IActorWorkScheduler turns, IClock clock)
{
    /// <summary>
    /// How long all effects of a master's monitor wait for the sentinel's state to be saved. After this time, effects that reveal no unsaved state are
    /// performed anyway, because a full disk must not make a master look dead or end its lease.
    /// </summary>
    private const long DiskWaitMaxMs = 100;

    private readonly SentinelOutbox _outbox = new();
    private readonly Queue<object> _todo = new();
    private readonly Dictionary<HostPort, IMailbox> _masters = [];
    private long _timerAt = long.MaxValue;
    private long _lastTicket;
    private long _awaitedTicket;
    private long _awaitedSince;
    private bool _isDiskLate;
    private LeaseGrant? _lastGrant;

    /// <summary>How many working connections to data nodes have failed.</summary>
    public long LostLinks { get; private set; }

    private bool IsSaveOverdue => _awaitedTicket != 0 && clock.SentinelMs() - _awaitedSince >= DiskWaitMaxMs;

    /// <summary>Passes an input to the master's monitor, and performs the resulting effects.</summary>
    public void Step(SentinelInput input)
    {
        monitor.IsSaveLate = _isDiskLate || IsSaveOverdue;
        monitor.Step(clock.SentinelMs(), input, _outbox);
        Flush();
    }

    /// <summary>Executes a client's command. The reply is queued behind the command's effects, so a vote is durable before it is reported.</summary>
    public void OnCommand(ExecuteSentinelCommand command)
    {
        var output = new OutputBuffer();
        var reply = new ReplyWriter(output) { RespVersion = command.RespVersion };
        PerMasterSentinelCommands.Execute(monitor, clock.SentinelMs(), command.Request, reply, _outbox);
        var isChange = _outbox.Any(effect => effect is PersistMasterState);
        TakeOver();
        var isVote = SentinelSubcommand.Find(command.Request[1]) is { Target: SentinelSubcommandHandlerKind.MasterByAddress };
        PerformOrDefer(new QueuedCommandReply(new MonitorCommandReply(command.Ticket, monitor.Name, output.ToArray()), isChange, isVote));
        output.Clear();
        Perform();
        ScheduleDeadline();
    }

    /// <summary>Handles a master's message that requests its lease, returns the lease, or asks for a replacement.</summary>
    public void OnLeaseMessage(LeaseMessageForwarded forwarded)
    {
        if (forwarded.Message is LeaseRequest request)
        {
            _masters[request.Address] = forwarded.Master;
        }

        Step(new LeaseMessageArrived(forwarded.Message));
    }

    /// <summary>Called when the sentinel's state has been saved. Performs the master monitor's effects that were waiting for the save.</summary>
    public void OnPersisted(StatePersisted persisted)
    {
        if (persisted.Ticket == _awaitedTicket)
        {
            (_awaitedTicket, _isDiskLate) = (0, false);
        }

        Perform();
    }

    /// <summary>
    /// Handles a failure to save the sentinel's state. A client whose command changed the state gets an error now, instead of waiting while the disk is full.
    /// Replies that would reveal an unsaved vote stay queued.
    /// </summary>
    public void OnNotPersisted(StateNotPersisted failed)
    {
        if (_awaitedTicket == 0)
        {
            return;
        }

        _isDiskLate = true;
        for (var count = _todo.Count; count > 0; count--)
        {
            var effect = _todo.Dequeue();
            if (effect is QueuedCommandReply { IsChange: true, IsVote: false } answer)
            {
                sentinel.Post(answer.Answered with { Reply = Encoding.UTF8.GetBytes($"-{SentinelCommands.NotSaved(failed.Problem)}\r\n") });
            }
            else
            {
                PerformOrDefer(effect);
            }
        }
    }

    private void Flush()
    {
        TakeOver();
        Perform();
        ScheduleDeadline();
    }

    private void TakeOver()
    {
        if (!_isDiskLate && IsSaveOverdue)
        {
            _isDiskLate = true;
            // Process already queued effects before new ones, so that a new PING cannot overtake a queued AUTH and be refused.
            for (var count = _todo.Count; count > 0; count--)
            {
                PerformOrDefer(_todo.Dequeue());
            }
        }
        foreach (var effect in _outbox)
        {
            PerformOrDefer(effect);
        }

        _outbox.Clear();
    }

    private void PerformOrDefer(object effect)
    {
        if (_isDiskLate && IsSafeBeforeSave(effect))
        {
            Perform(effect);
        }
        else
        {
            _todo.Enqueue(effect);
        }
    }

    /// <summary>
    /// Whether an effect of the master's monitor may be performed before the sentinel's state is saved. That is safe if the effect reveals no decision that a
    /// restart could lose.
    /// </summary>
    private bool IsSafeBeforeSave(object effect) => effect switch
    {
        OpenLink or CloseLink or ReportLostLink => true,
        SendCommand send => send.Tag is SentCommandPurpose.Introduction or SentCommandPurpose.Ping or SentCommandPurpose.Info,
        GrantLease grant => IsRenewal(grant.Grant),
        QueuedCommandReply answer => !answer.IsChange && !answer.IsVote,

        // If the request waited for the disk, other sentinels would become candidates meanwhile and split the vote. A restart can lose the candidate's vote
        // for itself, but only the candidate counts that vote, and it gives no order as the leader before the save has ended.
        BroadcastToSentinels { Message: VoteRequest } => true,
        _ => false,
    };

    /// <summary>
    /// Whether a lease grant only renews the previous one, for the same master process and epoch. Each epoch may be granted only once, so a grant for a new
    /// epoch must be saved before it is sent, even to the current lease holder.
    /// </summary>
    private bool IsRenewal(LeaseGrant grant) =>
        _lastGrant is { } last && (grant.RunId, grant.Epoch, grant.IsEstablished) == (last.RunId, last.Epoch, last.IsEstablished);

    private void Perform()
    {
        while (_awaitedTicket == 0 && _todo.TryDequeue(out var effect))
        {
            Perform(effect);
        }
    }

    private void Perform(object effect)
    {
        switch (effect)
        {
            case OpenLink open:
                links.Open(open);
                break;
            case CloseLink close:
                links.Close(close.Link);
                break;
            case ReportLostLink lost:
                LostLinks++;
                sentinel.Post(new WriteLog(SentinelEventSeverity.Warning, $"Lost the link to the data node {lost.Address} of {monitor.Name}: {lost.Cause}"));
                break;
            case SendCommand send:
                links.Send(send);
                break;
            case GrantLease grant:
                _lastGrant = grant.Grant;
                _masters[grant.Address].Post(slotMap() is var version && version > 0 ? grant.Grant with { SlotMap = version } : grant.Grant);
                break;
            case PersistMasterState persist:
                _awaitedTicket = ++_lastTicket;
                _awaitedSince = clock.SentinelMs();
                sentinel.Post(new PersistMonitorState(TakeNewest(persist).State, _awaitedTicket));
                break;
            case QueuedCommandReply answer:
                sentinel.Post(answer.Answered);
                break;
            default:
                // Pass all other effects (messages for peers, events, announcements and replies) to the sentinel actor, which knows their recipients.
                sentinel.Post(effect);
                break;
        }
    }

    /// <summary>
    /// Removes all queued requests to save the master monitor's state and returns the newest, because saving the newest state makes the older saves
    /// unnecessary. Effects that were queued between those requests then run later than they would have, which is as harmless as a network delay.
    /// </summary>
    private PersistMasterState TakeNewest(PersistMasterState newest)
    {
        for (var count = _todo.Count; count > 0; count--)
        {
            var effect = _todo.Dequeue();
            if (effect is PersistMasterState later)
            {
                newest = later;
            }
            else
            {
                _todo.Enqueue(effect);
            }
        }

        return newest;
    }

    /// <summary>
    /// Most inputs keep or postpone the monitor's next deadline, so the timer is reset only for an earlier deadline. A timer that fires early costs one extra
    /// call of the monitor, which is cheaper than a new timer per input.
    /// </summary>
    private void ScheduleDeadline()
    {
        if (monitor.NextDeadline >= _timerAt)
        {
            return;
        }

        _timerAt = monitor.NextDeadline;
        turns.SetDeadline(nameof(MasterMonitorDriver), _timerAt, clock.SentinelMs(), OnDeadline);
    }

    private void OnDeadline()
    {
        _timerAt = long.MaxValue;
        Step(MonitorTimerElapsed.Instance);
    }

    /// <summary>A reply to a client's command, queued so that it is sent only after the command's other effects have been performed.</summary>
    /// <param name="Answered">The monitor's reply to a client's command.</param>
    /// <param name="IsChange">Whether the client's command changed sentinel state that must be saved to disk.</param>
    /// <param name="IsVote">Whether the reply may reveal this sentinel's vote, which must be durable before it is revealed.</param>
    private sealed record QueuedCommandReply(MonitorCommandReply Answered, bool IsChange, bool IsVote);
}
