namespace AkkaKv.Proof.Fuzz;

/// <summary>The options of <c>fuzz</c>.</summary>
/// <param name="Targets">Names of the targets.</param>
/// <param name="PerTarget">How long each is fuzzed.</param>
/// <param name="Seed">Decides all inputs.</param>
/// <param name="Folder">Where inputs with findings are written.</param>
internal sealed record FuzzOptions(IReadOnlyList<string> Targets, TimeSpan PerTarget, int Seed, string Folder)
{
    /// <summary>Time limit for one input; generous, because the machine may be busy.</summary>
    public static readonly TimeSpan InputMax = TimeSpan.FromSeconds(30);

    /// <summary>Limit of resident memory for one target's process, in bytes.</summary>
    public const long ResidentMax = 2L * 1024 * 1024 * 1024;
}
