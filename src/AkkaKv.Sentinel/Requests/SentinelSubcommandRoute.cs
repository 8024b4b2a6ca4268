using AkkaKv.Definitions.Table;

namespace AkkaKv.Sentinel.Requests;

/// <summary>Says which of the sentinel's per-master monitors must answer a SENTINEL subcommand.</summary>
/// <param name="Subcommand">The SENTINEL subcommand that is routed to the monitors.</param>
/// <param name="MasterNames">
/// The names of the monitored masters that the SENTINEL subcommand applies to. There is exactly one, unless the subcommand applies to all masters.
/// </param>
public sealed record SentinelSubcommandRoute(SentinelSubcommand Subcommand, IReadOnlyList<string> MasterNames)
{
    /// <summary>
    /// Whether the replies of the per-master monitors are combined into one array. The caller writes that array's header, using <see cref="ArrayLength"/>.
    /// </summary>
    public bool IsJoined => Subcommand.Target == SentinelSubcommandHandlerKind.EveryMaster;

    /// <summary>The length of the reply array that combines the results for all monitored masters. SENTINEL INFO-CACHE has two elements per master.</summary>
    public int ArrayLength => Subcommand.Name == "info-cache" ? 2 * MasterNames.Count : MasterNames.Count;
}
