namespace AkkaKv.Proof.Checkers;

/// <summary>A failed correctness check.</summary>
/// <param name="Check">The name of the check.</param>
/// <param name="Key">The key at which the violation was seen; empty for none.</param>
/// <param name="What">What was expected and what was seen.</param>
public sealed record ConsistencyViolation(string Check, string Key, string What)
{
    /// <inheritdoc/>
    public override string ToString() => Key.Length == 0 ? $"{Check}: {What}" : $"{Check}: {Key}: {What}";
}
