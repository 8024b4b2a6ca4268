namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>Guarantees to individual clients that must hold across failovers. A run that never exercised one proves nothing about it.</summary>
internal static class SessionGuarantees
{
    public const string ScansAreWhole = "a scan finds what is there all the time";
    public const string RightsStay = "nobody's rights grow";
    public const string WaitersStay = "who waits is not sent away";
    public const string ScriptsStay = "scripts stay with the connection that loaded them";
    public const string TransfersAreWhole = "a transfer is done whole or not at all";

    /// <summary>All session guarantees that a soak run checks.</summary>
    public static readonly IReadOnlyList<string> All = [ScansAreWhole, RightsStay, WaitersStay, ScriptsStay, TransfersAreWhole];
}
