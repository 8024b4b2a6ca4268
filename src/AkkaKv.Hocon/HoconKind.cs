namespace AkkaKv.Hocon;

/// <summary>The type of a value's elements.</summary>
internal enum HoconKind
{
    /// <summary>The value has no elements.</summary>
    Nothing,

    /// <summary>Texts.</summary>
    Text,

    /// <summary>Arrays.</summary>
    Array,

    /// <summary>Objects.</summary>
    Object,

    /// <summary>Elements of different types, which is an error.</summary>
    Mixture,
}
