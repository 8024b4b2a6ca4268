using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>The parameters that are fixed when a vector set is created.</summary>
/// <param name="Dimensions">The number of components of a stored vector.</param>
/// <param name="Quantization">How the vectors' components are stored.</param>
/// <param name="M">The HNSW parameter M: the links of an element per layer. Layer 0 has twice as many.</param>
/// <param name="ProjectedFrom">Components of a vector before REDUCE has projected it; 0 for a set without a projection.</param>
public readonly record struct VectorSetParameters(int Dimensions, Quantization Quantization, int M, int ProjectedFrom = 0)
{
    /// <summary>The most components of a vector, as in Redis.</summary>
    public const int DimensionsMax = 65536;

    /// <summary>The smallest HNSW link count M, as in Redis.</summary>
    public const int MMin = 4;

    /// <summary>The default HNSW link count M, as in Redis.</summary>
    public const int MDefault = 16;

    /// <summary>The largest HNSW link count M, as in Redis.</summary>
    public const int MMax = 4096;

    /// <summary>
    /// The largest allowed product of <see cref="ProjectedFrom"/> and <see cref="Dimensions"/>, which is the size of the REDUCE projection matrix. RDB files
    /// store one float per matrix element, and projecting a vector takes one step per element.
    /// </summary>
    public const int ProjectionCellsMax = 16 * 1024 * 1024;

    /// <summary>Whether the vector set's parameters are within their limits.</summary>
    public bool IsValid =>
        Dimensions is > 0 and <= DimensionsMax && Quantization <= Quantization.Binary && M is >= MMin and <= MMax
        && (ProjectedFrom == 0 || (ProjectedFrom >= Dimensions && ProjectedFrom <= DimensionsMax && (long)ProjectedFrom * Dimensions <= ProjectionCellsMax));

    /// <summary>The number of components of the vectors that clients send, before any projection.</summary>
    public int InputDimensions => ProjectedFrom == 0 ? Dimensions : ProjectedFrom;
}
