namespace AkkaKv.Hocon;

/// <summary>One element of a HOCON value: a string, an array, an object or a substitution.</summary>
public interface IHoconElement
{
    /// <summary>True if the element is a text.</summary>
    bool IsString();

    /// <summary>Returns the HOCON element as a string.</summary>
    string? GetString();

    /// <summary>True if the element is an array.</summary>
    bool IsArray();

    /// <summary>The elements of the array.</summary>
    IList<HoconValue> GetArray();
}

/// <summary>An element that is an object, or may turn out to be one once substitutions are resolved.</summary>
public interface IMightBeAHoconObject
{
    /// <summary>Whether the HOCON element is an object.</summary>
    bool IsObject();

    /// <summary>Returns the element as a HOCON object, or null if it is not an object.</summary>
    HoconObject? GetObject();
}
