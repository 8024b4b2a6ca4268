using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Sentinel;

namespace AkkaKv.Simulation.DataNodes;

/// <summary>FAILOVER of a node: hosts a <see cref="FailoverCoordinator"/>, and keeps the writes that it holds back.</summary>
internal sealed class NodeHandover(World world, DataNode node)
{
    private const long LookMs = 100;

    private readonly FailoverCoordinator _core = new();
    private readonly List<FailoverEffect> _outbox = [];
    private readonly Queue<Action> _heldBack = new();
    private bool _holdsWrites;

    /// <summary>While it is under way the stream must stand still.</summary>
    public bool IsUnderWay => _core.IsUnderWay;

    /// <summary>FAILOVER TO host port TIMEOUT ms, perhaps with FORCE. Returns an error's text, or null.</summary>
    public string? Begin(HostPort target, long timeoutMs, bool isForced)
    {
        var request = new FailoverRequest(target.Host, target.Port, isForced, timeoutMs);
        var error = _core.Request(node.MonotonicNow, request, !node.IsMaster, node.Roster, _outbox);
        Perform();
        if (error is null)
            node.After(LookMs, Look);
        if (error is null && world.Sabotage == Sabotage.MasterHandsOverAtOnce)
            node.HandOverTo(target, TakeoverRequest.WithWhatItHas);
        return error;
    }

    /// <summary>Takes a write that must wait; false if it need not.</summary>
    public bool HoldsBack(Action write)
    {
        if (!_holdsWrites)
            return false;
        _heldBack.Enqueue(write);
        return true;
    }

    /// <summary>A replica has confirmed something.</summary>
    public void Watch()
    {
        _core.Watch(node.MonotonicNow, node.History.Offset, node.Roster, node.Quorum is { OwesAnswers: true }, _outbox);
        Perform();
    }

    /// <summary>The target has taken over, or refuses.</summary>
    public void Answered(bool accepted)
    {
        _core.Answered(accepted, _outbox);
        Perform();
    }

    /// <summary>Somebody has told this node another role.</summary>
    public void Drop()
    {
        _core.Drop(_outbox);
        Perform();
    }

    private void Look()
    {
        if (!IsUnderWay)
            return;
        Watch();
        node.After(LookMs, Look);
    }

    private void Perform()
    {
        foreach (var effect in _outbox.ToArray())
        {
            switch (effect)
            {
                case FailoverEffect.PauseWrites:
                    node.AppendToStream(StreamCommands.GetAck);
                    _holdsWrites = true;
                    break;
                case FailoverEffect.ResumeWrites:
                    _holdsWrites = false;
                    while (_heldBack.TryDequeue(out var write))
                        write();
                    break;
                case FailoverEffect.FollowTarget target:
                    node.HandOverTo(new HostPort(target.Host, target.Port), target.Takeover);
                    break;
                case FailoverEffect.TakeRoleBack:
                    node.BecomeMaster();
                    break;
                case FailoverEffect.Announce announce:
                    node.Log(announce.Text);
                    break;
            }
        }
        _outbox.Clear();
    }
}
