using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Moves;

/// <summary>
/// Asks the sentinels to begin, complete or cancel one slot move. If a request has no effect within a timeout, it is sent to the next sentinel.
/// </summary>
internal sealed class SlotChangeRequester(SlotMoveServices host, SlotMove move)
{
    /// <summary>The time that a sentinel is given to make a requested slot map change before the request goes to the next sentinel.</summary>
    public const long RepeatAfterMs = 200;

    private int _sentinel = host.Machine.Random.Next(1000);
    private SlotChangeKind? _kind;
    private long _repeatAt;

    /// <summary>Whether it is time to resend the last request for a slot map change to the sentinels.</summary>
    public bool IsDue => host.Now >= _repeatAt;

    /// <summary>Asks a sentinel to begin, complete or cancel the slot move, based on the newest slot map version that this node knows.</summary>
    public void Ask(SlotChangeKind kind)
    {
        // Switch to the next sentinel only if the request has timed out, because the sentinel that made the last slot map change can make the next change with
        // one consensus round fewer.
        if (kind == _kind && IsDue)
        {
            _sentinel++;
        }

        (_kind, _repeatAt) = (kind, host.Now + RepeatAfterMs);
        if (host.Cluster.View.Map is { } map)
        {
            host.Ask(new SlotMapChangeRequest(map.Version, kind, move), _sentinel);
        }
    }
}
