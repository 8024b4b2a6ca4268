namespace AkkaKv.Modules.Vectors;

/// <summary>How the components of a vector are stored. The numbers are those in Redis's files.</summary>
public enum Quantization : byte
{
    /// <summary>Each vector component is stored as a 32-bit float.</summary>
    None = 0,

    /// <summary>Each vector component is stored as a signed byte from -127 to 127, with one scale for the vector.</summary>
    Q8 = 1,

    /// <summary>Each vector component is stored as one bit, which says whether it is positive.</summary>
    Binary = 2,
}
