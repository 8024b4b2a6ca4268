namespace AkkaKv.Tests.Protocol;

/// <summary>Generates the ways in which a test splits its input across reads: not at all, in two at every position, and byte by byte.</summary>
internal static class InputFragmentationCases
{
    public static IEnumerable<int[]> Of(int length)
    {
        yield return [length];
        for (int split = 1; split < length; split++)
        {
            yield return [split, length];
        }

        yield return [.. Enumerable.Range(1, length)];
    }
}
