using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Routing.Shards;

/// <summary>The keys of the request that was looked at last, and their slot.</summary>
/// <param name="places">Where keys stand in requests.</param>
internal sealed class RequestKeys(IRequestPlaces places)
{
    /// <summary>Which of the arguments are keys.</summary>
    public List<int> Places { get; } = [];

    /// <summary>The slot of all keys; -1: there are none.</summary>
    public int Slot { get; private set; }

    /// <summary>They are of several slots.</summary>
    public bool IsCrossing { get; private set; }

    /// <summary>Looks at a request, and returns to which shards its command goes.</summary>
    public Spread Find(in Arguments request)
    {
        Places.Clear();
        var spread = places.Find(request, Places);
        var (slot, isCrossing) = (-1, false);
        foreach (var place in Places)
        {
            var next = KeySlot.Of(request[place]);
            isCrossing |= slot >= 0 && next != slot;
            slot = next;
        }

        (Slot, IsCrossing) = (slot, isCrossing);
        return spread;
    }
}
