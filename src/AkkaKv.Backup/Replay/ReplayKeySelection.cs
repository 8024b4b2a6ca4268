using System.Globalization;
using System.Text;
using AkkaKv.Backup.Targets;
using AkkaKv.Definitions;
using AkkaKv.Engine;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// The keys to replay from one shard's snapshot and log: the requested keys and their inputs. An input is another key from which a requested key was derived,
/// as by RENAME or SUNIONSTORE; it is replayed too, usually under a temporary name, and removed at the end.
/// </summary>
internal sealed class ReplayKeySelection(SlotSet slots, byte[]? glob)
{
    private static readonly Lazy<int[]> TagOfSlot = new(FindTags);

    private readonly bool _hasAllSlots = slots.IsAll;
    private readonly Dictionary<byte[], byte[]> _temporaryNames = new(ByteKeyComparer.Instance);

    public SlotSet Slots => slots;

    /// <summary>Whether inputs are replayed under their own names, which needs a target that has no other keys.</summary>
    /// <remarks>A time series stores the name of the other end of its rule, so a temporary name would outlast the input, and the rule would stop.</remarks>
    public bool KeepsNames { get; init; }

    /// <summary>The slots that have all replayed keys, including the inputs.</summary>
    public SlotSet WrittenSlots => KeepsNames && HasInputs ? SlotSet.All : slots;

    public bool HasGlob => glob is not null;

    public bool HasInputs => _temporaryNames.Count > 0;

    public IEnumerable<byte[]> Inputs => _temporaryNames.Keys;

    public bool Needs(ReadOnlySpan<byte> key) => Wants(key) || TemporaryNameOf(key) is not null;

    public ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> key) => TemporaryNameOf(key) is { } name ? name : key;

    /// <summary>
    /// Adds a key to the replay because a requested key was derived from it, for example by RENAME. Returns false if the key is already being replayed.
    /// </summary>
    public bool AddInput(ReadOnlySpan<byte> key)
    {
        if (Needs(key))
        {
            return false;
        }

        // Give the key a temporary name in one of the hash slots being restored, so that clearing those slots also removes it. Prefer the key's own slot, so
        // that replayed commands do not span shards.
        var slot = slots.Placement.SlotOf(key);
        var tag = TagOfSlot.Value[slots.Has(slot) ? slot : slots.Ranges[0].First];
        _temporaryNames.Add(key.ToArray(), KeepsNames ? key.ToArray() : [.. "akkakv-replay:{"u8, .. Digits(tag), (byte)'}', .. key]);
        return true;
    }

    private static byte[] Digits(int number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    private static int[] FindTags()
    {
        var tags = new int[KeySlot.Count];
        for (int tag = 1, found = 0; found < tags.Length; tag++)
        {
            var slot = KeySlot.Of(Digits(tag));
            found += tags[slot] == 0 ? 1 : 0;
            tags[slot] = tag;
        }

        return tags;
    }

    private bool Wants(ReadOnlySpan<byte> key) =>
        (_hasAllSlots || slots.HasKey(key)) && (glob is null || GlobPattern.IsMatch(glob, key)) && !ClusterRestoreTarget.IsMark(key);

    private byte[]? TemporaryNameOf(ReadOnlySpan<byte> key) =>
        HasInputs && _temporaryNames.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var name) ? name : null;
}
