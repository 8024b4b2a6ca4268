using Akka.Event;
using AkkaKv.Commands;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary>FAILOVER as the keyspace performs it: hosts <see cref="FailoverCoordinator"/> on the keyspace's turn.</summary>
internal sealed class PlannedFailover(ReplicationHistory history, ReplicaRoster roster, IClock clock)
{
    private readonly FailoverCoordinator _core = new();
    private readonly List<FailoverEffect> _outbox = [];

    private CommandEngine _engine = null!;
    private ILoggingAdapter _log = null!;
    private Action<string, int, TakeoverRequest> _follow = null!;
    private Action _promote = null!;
    private Action _askReplicas = null!;
    private Action _roleChanged = null!;
    private bool _mayAskOnce;

    /// <summary>Whether clients wait for answers that this node alone can give.</summary>
    public Func<bool> OwesAnswers { get; set; } = static () => false;

    /// <summary>How far it is.</summary>
    public PlannedFailoverState State => _core.State;

    /// <summary>Whether one is under way.</summary>
    public bool IsUnderWay => _core.IsUnderWay;

    private long Now => clock.MonotonicMs;

    /// <summary>Connects it with the engine and with what it has done to the role.</summary>
    /// <param name="engine">Holds writes back.</param>
    /// <param name="log">Where it tells what it does.</param>
    /// <param name="follow">Follows the target and asks it to take over.</param>
    /// <param name="promote">Makes this node a master again.</param>
    /// <param name="askReplicas">Asks all replicas to confirm what they have.</param>
    /// <param name="roleChanged">Lets clients that were held back go on, at the end of the turn.</param>
    public void Attach(CommandEngine engine, ILoggingAdapter log, Action<string, int, TakeoverRequest> follow, Action promote, Action askReplicas, Action roleChanged) =>
        (_engine, _log, _follow, _promote, _askReplicas, _roleChanged) = (engine, log, follow, promote, askReplicas, roleChanged);

    /// <summary>FAILOVER; returns an error's text, or null.</summary>
    public string? Begin(FailoverRequest request, bool isReplica)
    {
        var error = _core.Request(Now, request, isReplica, roster, _outbox);
        Perform();
        return error;
    }

    /// <summary>FAILOVER ABORT; returns an error's text, or null.</summary>
    public string? Abort()
    {
        var error = _core.Abort(_outbox);
        Perform();
        return error;
    }

    /// <summary>REPLICAOF by whoever may overrule a failover.</summary>
    public void Drop()
    {
        _core.Drop(_outbox);
        Perform();
    }

    /// <summary>The target has taken over, or refuses.</summary>
    public void Answered(bool accepted)
    {
        _core.Answered(accepted, _outbox);
        Perform();
    }

    /// <summary>Looks how far the replicas are. Costs nothing while no failover is under way.</summary>
    public void Watch()
    {
        if (_core.State != PlannedFailoverState.WaitsForSync)
            return;
        _core.Watch(Now, history.Offset, roster, OwesAnswers(), _outbox);
        Perform();
    }

    /// <summary>
    /// Whether the stream may get a request for confirmations, which moves the offset: once at the beginning, so that no second has to pass until
    /// the replicas tell by themselves, and not while they are waited for.
    /// </summary>
    public bool MayAskForConfirmation()
    {
        if (!IsUnderWay)
            return true;
        var may = _mayAskOnce;
        _mayAskOnce = false;
        return may;
    }

    private void Perform()
    {
        foreach (var effect in _outbox.ToArray())
        {
            switch (effect)
            {
                case FailoverEffect.PauseWrites:
                    _engine.Pause.IsForFailover = true;
                    _mayAskOnce = true;
                    _askReplicas();
                    break;
                case FailoverEffect.ResumeWrites:
                    _engine.Pause.IsForFailover = false;
                    _roleChanged();
                    break;
                case FailoverEffect.FollowTarget target:
                    _follow(target.Host, target.Port, target.Takeover);
                    break;
                case FailoverEffect.TakeRoleBack:
                    _promote();
                    break;
                case FailoverEffect.Announce announce:
                    _log.Info("{0}", announce.Text);
                    break;
            }
        }

        _outbox.Clear();
    }
}
