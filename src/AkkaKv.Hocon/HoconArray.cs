namespace AkkaKv.Hocon;

/// <summary>A HOCON array of values.</summary>
public class HoconArray : List<HoconValue>, IHoconElement
{
    /// <inheritdoc/>
    public string? GetString() => throw new HoconException("An array is not a string.");

    /// <inheritdoc/>
    public IList<HoconValue> GetArray() => this;

    /// <inheritdoc/>
    public override string ToString() => "[" + string.Join(", ", this) + "]";
}
