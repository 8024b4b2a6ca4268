namespace AkkaKv.Commands.Table;

/// <summary>The commands on Bloom filters.</summary>
internal static class BloomRows
{
    public static readonly CommandRow[] Rows = [];
}
