namespace AkkaKv.Commands.Handlers;

/// <summary>Keeps a new type out of a cluster in which an older node could become the master, or receive slots.</summary>
internal static class FeatureLevelCheck
{
    /// <summary>Whether the cluster has reached a feature level. If not, writes the error, which begins with the plural name of the type.</summary>
    public static bool RequireFeatureLevel(this CommandContext context, int level, string types) =>
        context.IsReplicated || !context.IsBelowFeatureLevel(level) || context.Refuse(ErrorOf(level, types));

    /// <summary>The error for what has to wait for a level.</summary>
    public static string ErrorOf(int level, string types) =>
        $"ERR {types} need feature level {level}; finish the upgrade of the cluster, and see 'akkakv status'";
}
