using AkkaKv.Node.Health;

namespace AkkaKv.Server.Health;

/// <summary>Words the line of <c>akkakv status</c> about the cluster's own backup.</summary>
internal static class BackupStatusText
{
    /// <summary>The parts of the line; none if the process is no machine of <c>akkakv start</c>.</summary>
    public static string[] Describe(BackupStatus? backup) => backup switch
    {
        null => [],
        { Target: null } => ["off", "akkakv backup enable sets a target"],
        _ =>
        [
            backup.AgeMs is { } ageMs ? $"last restorable point {Duration(ageMs)} ago" : "no restorable point is known",
            $"{backup.Target}, kept for {Duration(backup.RetentionMs ?? 0)}",
            backup.Machine is { } machine ? $"run by {machine}" : "no machine runs it",
        ],
    };

    private static string Duration(long ms) => ms switch
    {
        < 120_000 => $"{ms / 1_000} s",
        < 7_200_000 => $"{ms / 60_000} min",
        < 172_800_000 => $"{ms / 3_600_000} h",
        _ => $"{ms / 86_400_000} days",
    };
}
