using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Documents;

/// <summary>A stable merge sort that can stop after any comparison.</summary>
internal static class IncrementalSort
{
    /// <summary>
    /// Sorts <paramref name="items"/> incrementally as the returned iterator is advanced. Nothing else may use the list until the iterator has finished.
    /// </summary>
    /// <param name="items">The list to sort in place.</param>
    /// <param name="compare">The comparison. When it compares long values, it adds their bytes to <paramref name="meter"/>.</param>
    /// <param name="meter">Counts the work done and decides when the sort yields; if null, a new meter is used.</param>
    public static IEnumerable<WorkYieldPoint> Sort<T>(List<T> items, Comparison<T> compare, QueryYieldCounter? meter = null)
    {
        meter ??= new QueryYieldCounter();
        var firstRun = new List<T>();
        for (long width = 1; width < items.Count; width *= 2)
        {
            for (long start = 0; start + width < items.Count; start += 2 * width)
            {
                int middle = (int)(start + width);
                int end = (int)Math.Min(middle + width, items.Count);
                firstRun.Clear();
                for (int i = (int)start; i < middle; i++)
                {
                    firstRun.Add(items[i]);
                    if (meter.EndsStep())
                    {
                        yield return default;
                    }
                }

                // Merge the two sorted runs. Stop when the first is exhausted, because the rest of the second is then already in place.
                for (int left = 0, right = middle, target = (int)start; left < firstRun.Count; target++)
                {
                    items[target] = right < end && compare(items[right], firstRun[left]) < 0 ? items[right++] : firstRun[left++];
                    if (meter.EndsStep())
                    {
                        yield return default;
                    }
                }
            }
        }
    }
}
