namespace AkkaKv.Hocon;

/// <summary>
/// A value: one element, or several that are concatenated (texts are joined, arrays appended, objects merged left to right).
/// </summary>
public class HoconValue : IMightBeAHoconObject
{
    /// <summary>Creates a value without elements.</summary>
    public HoconValue() => Values = [];

    /// <summary>Creates a value of the given elements.</summary>
    public HoconValue(List<IHoconElement> values) => Values = values;

    /// <summary>The elements that are concatenated to form this HOCON value.</summary>
    public List<IHoconElement> Values { get; }

    /// <summary>
    /// The value that an earlier definition in the HOCON text gave to the same field. A self-reference resolves to that value, and an object merges with it.
    /// </summary>
    internal HoconValue? Prior { get; set; }

    /// <summary>Whether any element of this HOCON value is a substitution (<c>${path}</c>).</summary>
    internal bool HasSubstitution => Values.Exists(v => v is HoconSubstitution);

    /// <summary>
    /// The HOCON type shared by the value's concatenated elements, or <c>Mixture</c> if they differ. Each element's type is computed only once, because a chain
    /// of substitutions would otherwise take exponential time.
    /// </summary>
    internal HoconKind Kind
    {
        get
        {
            if (HasOnlyUndefinedSubstitutions)
            {
                return Prior?.Kind ?? HoconKind.Nothing;
            }

            var kind = HoconKind.Nothing;
            foreach (var part in Values)
            {
                if (part is HoconSubstitution { ResolvedValue: null } or HoconLiteral { IsSeparator: true })
                {
                    continue;
                }

                var next = KindOf(part);
                kind = next != HoconKind.Nothing && (kind == HoconKind.Nothing || kind == next) ? next : HoconKind.Mixture;
            }
            return kind;
        }
    }

    /// <summary>Whether the value is an object, or may become an object when substitutions are resolved.</summary>
    internal bool CouldBeObject => GetEffectiveElements().All(v => v is IMightBeAHoconObject);

    /// <summary>Wraps a HOCON object in a value.</summary>
    public static HoconValue OfObject(HoconObject value) => new([value]);

    internal static HoconValue OfText(string? value) => new([new HoconLiteral { Value = value }]);

    /// <summary>Appends an element to the elements that are concatenated to form this HOCON value.</summary>
    public void AppendValue(IHoconElement value) => Values.Add(value);

    /// <summary>Whether this HOCON value is a text, or a concatenation of texts.</summary>
    public bool IsString() => Kind == HoconKind.Text;

    /// <summary>Whether this HOCON value is an array, or a concatenation of arrays.</summary>
    public bool IsArray() => Kind == HoconKind.Array;

    /// <summary>Whether this HOCON value is an object, or a concatenation of objects.</summary>
    public bool IsObject() => Kind == HoconKind.Object;

    /// <summary>Returns the value as a HOCON object, or null if the value is not an object.</summary>
    public HoconObject? GetObject()
    {
        if (Prior is null && Values is [HoconObject only])
        {
            return only;
        }

        HoconObject? merged = null;
        foreach (var part in GetEffectiveElements())
        {
            if ((part as IMightBeAHoconObject)?.GetObject() is not { } next)
            {
                return null;
            }

            merged = merged is null ? next : next.OverFallback(merged);
        }
        // Merge the object with the field's previous value, unless it refers to that value through a substitution and so already includes it.
        return merged is not null && !Values.Exists(v => v is HoconSubstitution s && s.ResolvedValue == Prior) && Prior?.GetObject() is { } prior
            ? merged.OverFallback(prior)
            : merged;
    }

    /// <summary>Returns the value as a string; null for HOCON's <c>null</c>.</summary>
    public string? GetString()
    {
        if (Values is [HoconLiteral only])
        {
            return only.Value;
        }

        if (!IsString() && Values.Count > 0)
        {
            throw new HoconException($"{Describe()} is not a string.");
        }

        return Values.Count == 0 ? null : string.Concat(GetEffectiveElements().Select(v => v.GetString()));
    }

    /// <summary>The elements of the array.</summary>
    public IList<HoconValue> GetArray()
    {
        if (!IsArray())
        {
            throw new HoconException($"{Describe()} is not an array.");
        }

        return GetEffectiveElements().SelectMany(v => v.GetArray()).ToList();
    }

    /// <inheritdoc/>
    public override string ToString() => ToString(0);

    /// <summary>The value as HOCON, its fields indented by <paramref name="indent"/> levels.</summary>
    public string ToString(int indent)
    {
        if (GetObject() is { } fields)
        {
            return fields.ToString(indent);
        }

        if (IsArray())
        {
            return "[" + string.Join(", ",
                GetArray().Select(v => v.IsObject() ? $"{{\n{v.ToString(indent + 1)}\n{new string(' ', indent * 2)}}}" : v.ToString(indent))) + "]";
        }

        return GetEffectiveElements().Any() ? (GetString() is { } text ? HoconText.Value(text) : "null") : "\"\"";
    }

    /// <summary>Describes the HOCON value in a few words, for error messages.</summary>
    public string Describe() => IsObject() ? "an object" : IsArray() ? $"the array {this}" : IsString() ? $"'{GetString()}'" : "nothing";

    /// <summary>
    /// Returns the HOCON object that is this value's last element, first appending an empty object if the last element is not an object. Fields added to that
    /// object override all earlier fields.
    /// </summary>
    internal HoconObject OwnObject()
    {
        if (Values.Count > 0 && Values[^1] is HoconObject last)
        {
            return last;
        }

        var added = new HoconObject();
        if (!CouldBeObject)
        {
            Values.Clear();
            Prior = null;
        }
        Values.Add(added);
        return added;
    }

    /// <summary>
    /// Whether the HOCON value consists only of optional substitutions whose paths are undefined, and the field has no previous value to fall back on.
    /// </summary>
    internal bool IsUndefined => HasOnlyUndefinedSubstitutions && (Prior is null || Prior.IsUndefined);

    /// <summary>Whether the HOCON value consists only of optional substitutions (<c>${?path}</c>) whose paths are undefined.</summary>
    internal bool HasOnlyUndefinedSubstitutions =>
        HasSubstitution && Values.TrueForAll(v => v is HoconSubstitution { ResolvedValue: null } or HoconLiteral { IsSeparator: true });

    /// <summary>
    /// Returns the elements that make up the value, leaving out unresolved optional substitutions and white space next to arrays and objects. If the value has
    /// only unresolved optional substitutions, returns the elements of the field's previous value.
    /// </summary>
    internal IEnumerable<IHoconElement> GetEffectiveElements()
    {
        if (HasOnlyUndefinedSubstitutions)
        {
            return Prior?.GetEffectiveElements() ?? [];
        }

        var structural = Values.Exists(v => v is HoconLiteral { IsSeparator: true }) && Values.Exists(v => KindOf(v) is HoconKind.Array or HoconKind.Object);
        return Values.Where(v => v is not HoconSubstitution { ResolvedValue: null } && !(v is HoconLiteral { IsSeparator: true } && structural));
    }

    internal static HoconKind KindOf(IHoconElement part) => part switch
    {
        HoconArray => HoconKind.Array,
        HoconObject => HoconKind.Object,
        HoconSubstitution substitution => substitution.ResolvedValue?.Kind ?? HoconKind.Nothing,
        _ => HoconKind.Text,
    };
}
