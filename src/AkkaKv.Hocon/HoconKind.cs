namespace AkkaKv.Hocon;

/// <summary>The type of a HOCON value's elements.</summary>
internal enum HoconKind
{
    /// <summary>The HOCON value has no elements.</summary>
    Nothing,

    /// <summary>All elements of the HOCON value are strings.</summary>
    Text,

    /// <summary>All elements of the HOCON value are arrays.</summary>
    Array,

    /// <summary>All elements of the HOCON value are objects.</summary>
    Object,

    /// <summary>The HOCON value has elements of different types, which is an error.</summary>
    Mixture,
}
