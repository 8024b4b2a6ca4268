namespace AkkaKv.Proof.Fuzz;

/// <summary>The options of <c>fuzz</c>.</summary>
/// <param name="Targets">The names of the fuzz targets to run.</param>
/// <param name="PerTarget">How long each target is fuzzed.</param>
/// <param name="Seed">The random seed that determines all fuzz inputs.</param>
/// <param name="Folder">The folder to which failing inputs are written.</param>
internal sealed record FuzzOptions(IReadOnlyList<string> Targets, TimeSpan PerTarget, int Seed, string Folder)
{
    /// <summary>Time limit for one input; generous, because the machine may be busy.</summary>
    public static readonly TimeSpan InputMax = TimeSpan.FromSeconds(30);

    /// <summary>Limit of resident memory for one target's process, in bytes.</summary>
    public const long ResidentMax = 2L * 1024 * 1024 * 1024;
}
