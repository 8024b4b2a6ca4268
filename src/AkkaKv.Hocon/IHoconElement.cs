namespace AkkaKv.Hocon;

/// <summary>One element of a HOCON value: a string, an array, an object or a substitution.</summary>
public interface IHoconElement
{
    /// <summary>Returns the HOCON element as a string.</summary>
    string? GetString();

    /// <summary>The elements of the array.</summary>
    IList<HoconValue> GetArray();
}

/// <summary>An element that is an object, or may turn out to be one once substitutions are resolved.</summary>
public interface IMightBeAHoconObject
{
    /// <summary>Returns the element as a HOCON object, or null if it is not an object.</summary>
    HoconObject? GetObject();
}
