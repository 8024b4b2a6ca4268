namespace AkkaKv.Hocon;

/// <summary>A parsed document: its value and the substitutions found in it.</summary>
/// <param name="value">The document's root value, which is an object.</param>
/// <param name="substitutions">All substitutions of the document and of what it included.</param>
public sealed class HoconRoot(HoconValue value, IEnumerable<HoconSubstitution> substitutions)
{
    /// <summary>The document's root value, which is an object.</summary>
    public HoconValue Value { get; } = value;

    /// <summary>All substitutions of the document and of what it included.</summary>
    public IEnumerable<HoconSubstitution> Substitutions { get; } = substitutions;
}
