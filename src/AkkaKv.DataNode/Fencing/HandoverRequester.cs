using AkkaKv.Cluster;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Fencing;

/// <summary>Asks the sentinels to replace this master. They are asked one after the other, so that they do not compete for the failover.</summary>
internal sealed class HandoverRequester(SentinelMailboxes sentinels, IActorWorkScheduler turns)
{
    /// <summary>How long a sentinel may take to replace the master before the next one is asked.</summary>
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(1);

    private readonly Queue<IMailbox> _notAsked = new();
    private Action? _done;

    /// <summary>Asks the next sentinel to promote a node that has more data than this master.</summary>
    public void RequestReplacement(WriteLease lease)
    {
        if (_notAsked.Count == 0)
        {
            QueueAll();
        }

        if (_notAsked.TryDequeue(out var next))
        {
            next.Post(lease.HandOver() with { LacksData = true });
        }
    }

    /// <summary>Begins handing the master role to a replica, because the process is about to end.</summary>
    /// <param name="lease">The master's lease; null if this node is not a master.</param>
    /// <param name="done">Called when the node has been replaced, or when every sentinel was asked without success.</param>
    public void Begin(WriteLease? lease, Action done)
    {
        _done = done;
        _notAsked.Clear();
        QueueAll();
        AskNext(lease);
    }

    /// <summary>Stops asking the sentinels to replace this master, and runs the handover request's completion callback.</summary>
    public void End()
    {
        turns.CancelTimer(nameof(HandoverRequester));
        _notAsked.Clear();
        _done?.Invoke();
        _done = null;
    }

    private void QueueAll()
    {
        foreach (var sentinel in sentinels.All)
        {
            _notAsked.Enqueue(sentinel);
        }
    }

    private void AskNext(WriteLease? lease)
    {
        if (lease is null || !_notAsked.TryDequeue(out var sentinel))
        {
            End();
            return;
        }

        sentinel.Post(lease.HandOver());
        turns.StartTimer(nameof(HandoverRequester), HandoverTimeout, () => AskNext(lease));
    }
}
