namespace AkkaKv.Hocon;

/// <summary>A HOCON object: keys with their values.</summary>
public class HoconObject : IHoconElement, IMightBeAHoconObject
{
    /// <summary>The keys with their values, in the order of the text.</summary>
    public Dictionary<string, HoconValue> Items { get; } = [];

    /// <inheritdoc/>
    public string? GetString() => throw new HoconException("An object is not a string.");

    /// <inheritdoc/>
    public IList<HoconValue> GetArray() => throw new HoconException("An object is not an array.");

    HoconObject IMightBeAHoconObject.GetObject() => this;

    /// <summary>The value of a key, or null.</summary>
    public HoconValue? GetKey(string key) => Items.GetValueOrDefault(key);

    /// <summary>Returns the value of a key in this HOCON object, first adding the key with an empty value if it is missing.</summary>
    public HoconValue GetOrCreateKey(string key)
    {
        if (!Items.TryGetValue(key, out var value))
        {
            Items[key] = value = new HoconValue();
        }

        return value;
    }

    /// <summary>Merges the fields of <paramref name="other"/> into this object, as if they came after this object's own fields in the HOCON text.</summary>
    public void Merge(HoconObject other)
    {
        foreach (var (key, value) in other.Items)
        {
            Assign(key, value);
        }
    }

    /// <inheritdoc/>
    public override string ToString() => ToString(0);

    /// <summary>The fields as HOCON, one a line, indented by <paramref name="indent"/> levels of two spaces.</summary>
    public string ToString(int indent)
    {
        var spaces = new string(' ', indent * 2);
        return string.Join("\n", Items.Select(item => item.Value.IsObject()
            ? $"{spaces}{HoconPath.Quote(item.Key)} {{\n{item.Value.ToString(indent + 1)}\n{spaces}}}"
            : $"{spaces}{HoconPath.Quote(item.Key)} : {item.Value.ToString(indent)}"));
    }

    /// <summary>Writes a field: an object merges into an earlier object, anything else replaces the earlier value.</summary>
    internal void Assign(string key, HoconValue value)
    {
        if (!Items.TryGetValue(key, out var earlier))
        {
            Items[key] = value;
            return;
        }
        if (value.HasSubstitution)
        {
            value.Prior = earlier;
            Items[key] = value;
        }
        else if (value.GetObject() is { } added && earlier.CouldBeObject)
        {
            earlier.OwnObject().Merge(added);
        }
        else
        {
            Items[key] = value;
        }
    }

    /// <summary>
    /// Returns a new object with this object's fields, plus the fields that only <paramref name="fallback"/> has; nested objects merge key by key.
    /// </summary>
    public HoconObject OverFallback(HoconObject fallback)
    {
        var merged = new HoconObject();
        foreach (var (key, value) in Items)
        {
            merged.Items[key] = value.GetObject() is { } mine && fallback.GetKey(key)?.GetObject() is { } theirs
                ? HoconValue.OfObject(mine.OverFallback(theirs))
                : value;
        }
        foreach (var (key, value) in fallback.Items)
        {
            merged.Items.TryAdd(key, value);
        }

        return merged;
    }
}
