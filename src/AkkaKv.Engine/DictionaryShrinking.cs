namespace AkkaKv.Engine;

/// <summary>Returns the memory of a dictionary that clients have filled and emptied. By itself it never shrinks.</summary>
internal static class DictionaryShrinking
{
    private const int KeptCapacityMax = 16 * 1024;

    public static void ShrinkIfSparse<TValue>(this Dictionary<byte[], TValue> table)
    {
        if (table.Capacity > KeptCapacityMax && table.Count < table.Capacity / 16)
        {
            table.TrimExcess();
        }
    }
}
