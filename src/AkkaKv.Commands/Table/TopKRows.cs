namespace AkkaKv.Commands.Table;

/// <summary>The commands on top-k lists.</summary>
internal static class TopKRows
{
    public static readonly CommandRow[] Rows = [];
}
