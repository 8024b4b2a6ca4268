namespace AkkaKv.Commands.Table;

/// <summary>The commands on count-min sketches.</summary>
internal static class CountMinRows
{
    public static readonly CommandRow[] Rows = [];
}
