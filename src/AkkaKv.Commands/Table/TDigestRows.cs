namespace AkkaKv.Commands.Table;

/// <summary>The commands on t-digests.</summary>
internal static class TDigestRows
{
    public static readonly CommandRow[] Rows = [];
}
