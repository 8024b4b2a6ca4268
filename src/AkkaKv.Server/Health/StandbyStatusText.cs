using AkkaKv.Node.Health;

namespace AkkaKv.Server.Health;

/// <summary>Words the line of <c>akkakv status</c> about a primary or a standby.</summary>
internal static class StandbyStatusText
{
    /// <summary>The parts of the line; none if the cluster is in no pair.</summary>
    public static string[] Describe(StandbyStatus? standby) => standby switch
    {
        null => [],
        { IsPrimary: true } => [$"primary in generation {standby.Generation}"],
        _ =>
        [
            $"{(standby.Role == "asked" ? "standby, asked to switch," : standby.Role)} in generation {standby.Generation}",
            standby.LagMs is { } lagMs ? $"{lagMs / 1_000} s behind its primary" : "no whole copy of its primary",
            standby.Machine is { } machine ? $"run by {machine}" : "no machine runs it",
        ],
    };
}
