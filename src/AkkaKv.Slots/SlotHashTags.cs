using System.Buffers.Text;

namespace AkkaKv.Slots;

/// <summary>Hash tags that put a key into a chosen slot.</summary>
public static class SlotHashTags
{
    private static readonly Lazy<int[]> Tags = new(FindTags);

    /// <summary>The smallest positive number whose digits hash to the slot.</summary>
    public static int Of(int slot) => Tags.Value[slot];

    private static int[] FindTags()
    {
        int[] tags = new int[KeySlot.Count];
        Span<byte> digits = stackalloc byte[10];
        for (int number = 1, missing = tags.Length; missing > 0; number++)
        {
            Utf8Formatter.TryFormat(number, digits, out int length);
            int slot = KeySlot.Of(digits[..length]);
            if (tags[slot] == 0)
            {
                tags[slot] = number;
                missing--;
            }
        }

        return tags;
    }
}
