namespace AkkaKv.Hocon;

/// <summary>
/// <c>${path}</c> or <c>${?path}</c>. It resolves to the value at that path in the finished document, or to the environment variable of that name. An optional
/// one that finds neither is dropped.
/// </summary>
public class HoconSubstitution : IHoconElement, IMightBeAHoconObject
{
    /// <summary>Creates a substitution; a leading <c>?</c> makes it optional.</summary>
    public HoconSubstitution(string path)
    {
        IsOptional = path.StartsWith('?');
        Path = path.TrimStart('?');
    }

    /// <summary>The path that the substitution refers to, without the question mark.</summary>
    public string Path { get; set; }

    /// <summary>The resolved value; null before resolution and for an optional substitution that found nothing.</summary>
    public HoconValue? ResolvedValue { get; set; }

    /// <summary>Whether the substitution is optional: <c>${?path}</c>.</summary>
    internal bool IsOptional { get; }

    /// <summary>Line and column of the dollar sign, for errors; 1-based.</summary>
    internal (int Line, int Column) Position { get; init; }

    /// <summary>
    /// The HOCON field whose value contains this substitution; needed to resolve a self-reference such as <c>a = ${a} …</c> to the field's earlier value. Null
    /// inside an object that is an array element.
    /// </summary>
    internal HoconValue? Field { get; init; }

    /// <summary>The absolute path of <see cref="Field"/>.</summary>
    internal IReadOnlyList<string>? FieldPath { get; init; }

    /// <summary>The path at which the substitution's document was included; the substitution is looked up below that path first.</summary>
    internal IReadOnlyList<string> IncludedAt { get; set; } = [];

    /// <inheritdoc/>
    public string? GetString() => ResolvedValue?.GetString();

    /// <inheritdoc/>
    public IList<HoconValue> GetArray() => ResolvedValue?.GetArray() ?? [];

    /// <inheritdoc/>
    public HoconObject? GetObject() => ResolvedValue?.GetObject();
}
