namespace AkkaKv.Commands.Handlers.Geo;

/// <summary>
/// Sorts only the first elements of an array: a quicksort that skips partitions outside the wanted range (Bentley and McIlroy, Engineering a Sort Function,
/// 1993). Redis uses the same unstable sort, so the choice of pivots decides which equally distant members are returned.
/// </summary>
internal static class PartialSort
{
    private const int InsertionBelow = 7;
    private const int NineSamplesAbove = 40;

    /// <summary>Sorts until the first <paramref name="wanted"/> elements, at least one, are in their final order.</summary>
    public static void Sort<T>(Span<T> items, int wanted, Comparison<T> compare)
    {
        int start = 0;
        while (true)
        {
            Span<T> part = items[start..];
            if (part.Length < InsertionBelow)
            {
                SortByInsertion(part, compare);
                return;
            }

            (int less, int greater) = Partition(part, compare);
            if (less > 1)
            {
                Sort(part[..less], wanted - start, compare);
            }

            // Sort the upper partition only if it contains wanted elements.
            if (greater <= 1 || items.Length - greater >= wanted)
            {
                return;
            }

            start = items.Length - greater;
        }
    }

    private static void SortByInsertion<T>(Span<T> items, Comparison<T> compare)
    {
        for (int i = 1; i < items.Length; i++)
        {
            for (int position = i; position > 0 && compare(items[position - 1], items[position]) > 0; position--)
            {
                Swap(items, position, position - 1);
            }
        }
    }

    /// <summary>Partitions a range into elements less than, equal to and greater than a pivot. Returns the numbers of smaller and greater elements.</summary>
    private static (int Less, int Greater) Partition<T>(Span<T> items, Comparison<T> compare)
    {
        Swap(items, 0, Pivot(items, compare));

        // During partitioning, elements equal to the pivot are first collected at both ends of the range.
        int equalEnd = 1, low = 1, high = items.Length - 1, equalStart = items.Length - 1;
        while (true)
        {
            for (int order; low <= high && (order = compare(items[low], items[0])) <= 0; low++)
            {
                if (order == 0)
                {
                    Swap(items, equalEnd++, low);
                }
            }

            for (int order; low <= high && (order = compare(items[high], items[0])) >= 0; high--)
            {
                if (order == 0)
                {
                    Swap(items, high, equalStart--);
                }
            }

            if (low > high)
            {
                break;
            }

            Swap(items, low++, high--);
        }

        int less = low - equalEnd, greater = equalStart - high;
        SwapRuns(items, 0, low - Math.Min(equalEnd, less), Math.Min(equalEnd, less));
        int tail = Math.Min(greater, items.Length - 1 - equalStart);
        SwapRuns(items, low, items.Length - tail, tail);
        return (less, greater);
    }

    private static int Pivot<T>(Span<T> items, Comparison<T> compare)
    {
        int first = 0, middle = items.Length / 2, last = items.Length - 1;
        if (items.Length == InsertionBelow)
        {
            return middle;
        }

        if (items.Length > NineSamplesAbove)
        {
            int distance = items.Length / 8;
            first = Median(items, first, first + distance, first + (2 * distance), compare);
            middle = Median(items, middle - distance, middle, middle + distance, compare);
            last = Median(items, last - (2 * distance), last - distance, last, compare);
        }

        return Median(items, first, middle, last, compare);
    }

    private static int Median<T>(Span<T> items, int a, int b, int c, Comparison<T> compare) => compare(items[a], items[b]) < 0
        ? (compare(items[b], items[c]) < 0 ? b : compare(items[a], items[c]) < 0 ? c : a)
        : (compare(items[b], items[c]) > 0 ? b : compare(items[a], items[c]) < 0 ? a : c);

    private static void SwapRuns<T>(Span<T> items, int left, int right, int count)
    {
        for (; count > 0; count--)
        {
            Swap(items, left++, right++);
        }
    }

    private static void Swap<T>(Span<T> items, int left, int right) => (items[left], items[right]) = (items[right], items[left]);
}
