using System.Runtime.InteropServices;

namespace AkkaKv.Modules.Vectors;

/// <summary>The scale factors needed to recover a vector's original magnitude from its normalized, quantized form.</summary>
/// <param name="Norm">The length that the vector had before it was normalized.</param>
/// <param name="Range">With <see cref="Quantization.Q8"/>, the normalized component value that a stored 127 represents; otherwise 0.</param>
internal readonly record struct VectorScaleFactors(float Norm, float Range);

/// <summary>
/// The storage format of the vectors in one HNSW graph: normalized, then quantized. Rounding matches Redis exactly, because the stored bits are visible to
/// clients and in files.
/// </summary>
/// <param name="Dimensions">The number of components of each vector.</param>
/// <param name="Quantization">How each vector component is stored.</param>
/// <param name="Kernel">
/// For a search index's vector field, the component type and distance metric; such a field does its own vector encoding. None for a vector set.
/// </param>
internal readonly record struct VectorFormat(int Dimensions, Quantization Quantization, FloatDistanceKind Kernel = FloatDistanceKind.None)
{
    /// <summary>The largest magnitude of a <see cref="Quantization.Q8"/> component.</summary>
    public const float Q8Max = 127;

    /// <summary>The size of a stored vector in bytes. A binary-quantized vector is padded to whole 64-bit words.</summary>
    public int Bytes => Quantization switch
    {
        Quantization.None => Dimensions * FloatVectorDistanceFunctions.ComponentBytesOf(Kernel),
        Quantization.Q8 => Dimensions,
        _ => (Dimensions + 63) / 64 * sizeof(ulong),
    };

    /// <summary>Normalizes and quantizes a vector into its stored form of <see cref="Bytes"/> bytes.</summary>
    public VectorScaleFactors Encode(ReadOnlySpan<float> vector, Span<byte> stored)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(vector.Length, Dimensions);
        var norm = NormOf(vector);
        switch (Quantization)
        {
            case Quantization.Q8:
                return new VectorScaleFactors(norm, EncodeQ8(vector, norm, stored));
            case Quantization.None:
                var floats = MemoryMarshal.Cast<byte, float>(stored);
                for (var index = 0; index < vector.Length; index++)
                {
                    floats[index] = vector[index] / norm;
                }

                break;
            default:
                stored.Clear();
                for (var index = 0; index < vector.Length; index++)
                {
                    stored[index / 8] |= (byte)((vector[index] / norm > 0 ? 1 : 0) << (index % 8));
                }

                break;
        }

        return new VectorScaleFactors(norm, 0);
    }

    /// <summary>
    /// Reconstructs the original vector from its stored form, apart from quantization error. With binary quantization each component becomes 1 or -1.
    /// </summary>
    public void Decode(ReadOnlySpan<byte> stored, VectorScaleFactors scale, Span<float> vector)
    {
        for (var index = 0; index < Dimensions; index++)
        {
            vector[index] = Quantization switch
            {
                Quantization.None => MemoryMarshal.Cast<byte, float>(stored)[index] * scale.Norm,
                Quantization.Q8 => (sbyte)stored[index] * scale.Range / Q8Max * scale.Norm,
                _ => (stored[index / 8] >> (index % 8) & 1) != 0 ? 1 : -1,
            };
        }
    }

    /// <summary>Whether externally supplied bytes are a valid stored vector. <see cref="CosineDistances"/> relies on a Q8 component never being -128.</summary>
    public bool Accepts(ReadOnlySpan<byte> stored) => stored.Length == Bytes && (Quantization != Quantization.Q8 || !stored.Contains((byte)0x80));

    /// <summary>
    /// Computes a vector's norm, summing the squares in groups of four as Redis does. A zero vector gets the norm 1, which leaves it unchanged.
    /// </summary>
    private static float NormOf(ReadOnlySpan<float> vector)
    {
        var sum = 0f;
        for (; vector.Length >= 4; vector = vector[4..])
        {
            sum += (vector[0] * vector[0]) + (vector[1] * vector[1]) + (vector[2] * vector[2]) + (vector[3] * vector[3]);
        }

        foreach (var component in vector)
        {
            sum += component * component;
        }

        return sum == 0 ? 1 : MathF.Sqrt(sum);
    }

    private static float EncodeQ8(ReadOnlySpan<float> vector, float norm, Span<byte> stored)
    {
        var largest = 0f;
        foreach (var component in vector)
        {
            if (MathF.Abs(component) > largest)
            {
                largest = MathF.Abs(component);
            }
        }

        var range = largest / norm;
        if (!(range > 0))
        {
            stored.Clear();
            return 0;
        }

        var factor = Q8Max / range;
        for (var index = 0; index < vector.Length; index++)
        {
            var rounded = MathF.Round(vector[index] / norm * factor, MidpointRounding.AwayFromZero);
            stored[index] = MathF.Abs(rounded) <= Q8Max ? (byte)float.ConvertToIntegerNative<int>(rounded) : (byte)0;
        }

        return range;
    }
}
