namespace AkkaKv.Commands.Table;

/// <summary>The commands on JSON documents.</summary>
internal static class JsonRows
{
    public static readonly CommandRow[] Rows = [];
}
