namespace AkkaKv.Commands.Table;

/// <summary>The commands on cuckoo filters.</summary>
internal static class CuckooRows
{
    public static readonly CommandRow[] Rows = [];
}
