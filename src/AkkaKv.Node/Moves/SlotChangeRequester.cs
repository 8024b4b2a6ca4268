using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Node.Moves;

/// <summary>Asks the sentinels to begin, complete or cancel one move. A request that has had no effect in time goes to the next sentinel.</summary>
internal sealed class SlotChangeRequester(SlotMoveServices host, SlotMove move)
{
    /// <summary>How long a sentinel has to change the slot map.</summary>
    public const long RepeatAfterMs = 200;

    private int _sentinel = host.Machine.Random.Next(1000);
    private SlotChangeKind? _kind;
    private long _repeatAt;

    /// <summary>Whether the last request to change the slot map is due to be repeated.</summary>
    public bool IsDue => host.Now >= _repeatAt;

    /// <summary>Asks for a change of the newest slot map that this node knows.</summary>
    public void Ask(SlotChangeKind kind)
    {
        // Stay with the sentinel that made the last slot map change, because it needs one consensus round fewer for the next change.
        if (kind == _kind && IsDue)
        {
            _sentinel++;
        }

        (_kind, _repeatAt) = (kind, host.Now + RepeatAfterMs);
        if (host.Cluster.View.Map is { } map)
        {
            host.Ask(new SlotChange(map.Version, kind, move), _sentinel);
        }
    }
}
