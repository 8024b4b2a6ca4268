namespace AkkaKv.Proof.Fuzz;

/// <summary>Seed inputs, in one folder per target: examples and past failures. The build copies them next to the program.</summary>
internal static class Corpus
{
    /// <summary>The inputs of one target, in an order that is always the same.</summary>
    public static IReadOnlyList<byte[]> Load(string target)
    {
        string folder = Path.Combine(AppContext.BaseDirectory, "Fuzz", "Corpus", target);
        return Directory.Exists(folder) ? [.. Directory.GetFiles(folder).Order(StringComparer.Ordinal).Select(File.ReadAllBytes)] : [];
    }
}
