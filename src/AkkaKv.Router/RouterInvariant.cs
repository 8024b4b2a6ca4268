namespace AkkaKv.Router;

/// <summary>
/// Assertions of the router, in every build. A router has no data, so one that fails ends only the connections that were being served, and is logged as a bug.
/// </summary>
internal static class RouterInvariant
{
    public static void Check(bool holds, string rule)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"An internal check failed: {rule}");
        }
    }
}
