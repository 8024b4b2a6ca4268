namespace AkkaKv.Keyspace.Vectors;

/// <summary>How the components of a vector are stored. The numbers are those in Redis's files.</summary>
public enum Quantization : byte
{
    /// <summary>A 32-bit float each.</summary>
    None = 0,

    /// <summary>A signed byte each, from -127 to 127, with one scale for the vector.</summary>
    Q8 = 1,

    /// <summary>One bit each: whether the component is positive.</summary>
    Binary = 2,
}
