using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Targets;

/// <summary>What the keys of a restore will take at the target, by slot.</summary>
internal sealed class RestoreFootprint
{
    private const int FramingBytesPerArgument = 16;

    private readonly Share[] _slots = new Share[KeySlot.Count];

    public void AddKey(int slot, long bytes, bool expires) => _slots[slot] = _slots[slot].Plus(new(1, bytes, expires ? 0 : 1, expires ? 0 : bytes, 0, 0, 0));

    public void AddCommand(int slot, in RequestArguments command)
    {
        var (longest, bytes) = (0, command.TotalLength + ((long)FramingBytesPerArgument * command.Count));
        for (var i = 0; i < command.Count; i++)
        {
            longest = Math.Max(longest, command[i].Length);
        }

        _slots[slot] = _slots[slot].Plus(new(0, 0, 0, 0, bytes, bytes, longest));
    }

    public void CopyKeyCounts(long[] keysBySlot) => Array.ConvertAll(_slots, share => share.Keys).CopyTo(keysBySlot, 0);

    public Share Of(SlotSet slots) => _slots.Where((_, slot) => slots.Has(slot)).Aggregate(default(Share), (sum, one) => sum.Plus(one));

    /// <summary>The number and memory of all keys and of those without an expiry time, and the sizes of the requests that write them.</summary>
    public readonly record struct Share(
        long Keys, long Bytes, long PersistentKeys, long PersistentBytes, long RequestBytes, long RequestBytesMax, long ArgumentBytesMax)
    {
        public Share Plus(in Share other) => new(
            Keys + other.Keys, Bytes + other.Bytes, PersistentKeys + other.PersistentKeys, PersistentBytes + other.PersistentBytes,
            RequestBytes + other.RequestBytes, Math.Max(RequestBytesMax, other.RequestBytesMax), Math.Max(ArgumentBytesMax, other.ArgumentBytesMax));
    }
}
