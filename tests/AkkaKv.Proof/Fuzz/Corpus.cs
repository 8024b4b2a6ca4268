namespace AkkaKv.Proof.Fuzz;

/// <summary>
/// The fuzzer's seed inputs, in one folder per fuzz target: examples, and inputs that have failed in the past. The build copies them next to the program.
/// </summary>
internal static class Corpus
{
    /// <summary>Loads the seed inputs of one fuzz target, in a deterministic order.</summary>
    public static IReadOnlyList<byte[]> Load(string target)
    {
        string folder = Path.Combine(AppContext.BaseDirectory, "Fuzz", "Corpus", target);
        return Directory.Exists(folder) ? [.. Directory.GetFiles(folder).Order(StringComparer.Ordinal).Select(File.ReadAllBytes)] : [];
    }
}
