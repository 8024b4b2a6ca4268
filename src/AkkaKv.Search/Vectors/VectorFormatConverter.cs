using System.Numerics;
using System.Runtime.InteropServices;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Vectors;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Vectors;

/// <summary>Converts a vector between its representations: the raw bytes in a hash field or query, a JSON array, and the form stored in the index.</summary>
internal static class VectorFormatConverter
{
    /// <summary>
    /// Converts a JSON array to a binary vector of <see cref="VectorField.VectorBytes"/> bytes. Returns false unless the value is an array with one number for
    /// each dimension of the field.
    /// </summary>
    public static bool FromJson(JsonValue array, VectorField field, Span<byte> vector) => array.Kind == JsonKind.Array && field.Type switch
    {
        VectorType.Float32 => TryCopy(array, MemoryMarshal.Cast<byte, float>(vector)[..field.Dimensions]),
        VectorType.Float64 => TryCopy(array, MemoryMarshal.Cast<byte, double>(vector)[..field.Dimensions]),
        VectorType.Float16 => TryCopy(array, MemoryMarshal.Cast<byte, Half>(vector)[..field.Dimensions]),
        _ => TryNarrow(array, field, vector),
    };

    public static VectorFormat FormatOf(VectorField field) => new(field.Dimensions, Quantization.None, (StoredTypeOf(field), field.Metric) switch
    {
        (VectorType.Float16, VectorMetric.L2) => FloatDistanceKind.Squares16,
        (VectorType.Float32, VectorMetric.L2) => FloatDistanceKind.Squares32,
        (VectorType.Float64, VectorMetric.L2) => FloatDistanceKind.Squares64,
        (VectorType.Float16, _) => FloatDistanceKind.Product16,
        (VectorType.Float32, _) => FloatDistanceKind.Product32,
        _ => FloatDistanceKind.Product64,
    });

    /// <summary>Writes a vector as it is stored and compared: normalized, if the metric is the cosine.</summary>
    public static void Store(VectorField field, ReadOnlySpan<byte> vector, Span<byte> stored)
    {
        if (field.IsWidened)
        {
            Widen(field.Type, vector, MemoryMarshal.Cast<byte, float>(stored)[..field.Dimensions]);
        }
        else
        {
            vector.CopyTo(stored);
        }

        if (field.Metric != VectorMetric.Cosine)
        {
            return;
        }

        if (StoredTypeOf(field) == VectorType.Float32)
        {
            Normalize<float, float>(MemoryMarshal.Cast<byte, float>(stored));
        }
        else if (field.Type == VectorType.Float64)
        {
            Normalize<double, double>(MemoryMarshal.Cast<byte, double>(stored));
        }
        else
        {
            Normalize<Half, float>(MemoryMarshal.Cast<byte, Half>(stored));
        }
    }

    private static VectorType StoredTypeOf(VectorField field) => field.IsWidened ? VectorType.Float32 : field.Type;

    private static void Widen(VectorType type, ReadOnlySpan<byte> vector, Span<float> components)
    {
        for (var index = 0; index < components.Length; index++)
        {
            components[index] = type switch
            {
                VectorType.Int8 => (sbyte)vector[index],
                VectorType.UInt8 => vector[index],
                _ => BitConverter.Int32BitsToSingle(MemoryMarshal.Read<ushort>(vector[(2 * index)..]) << 16),
            };
        }
    }

    /// <summary>A byte takes only a whole number in its range. BFLOAT16 rounds to the nearest value, and a tie to the even one.</summary>
    private static bool TryNarrow(JsonValue array, VectorField field, Span<byte> vector)
    {
        var (count, lowest) = (0, field.Type == VectorType.Int8 ? sbyte.MinValue : 0);
        foreach (var element in array)
        {
            if (count == field.Dimensions || !element.Value.IsNumber)
            {
                return false;
            }

            var number = element.Value.Float;
            if (field.Type == VectorType.BFloat16)
            {
                var bits = BitConverter.SingleToUInt32Bits((float)number);
                MemoryMarshal.Write(vector[(2 * count++)..], (ushort)((bits + 0x7FFF + ((bits >> 16) & 1)) >> 16));
            }
            else if (double.IsInteger(number) && number >= lowest && number <= lowest + byte.MaxValue)
            {
                vector[count++] = (byte)(int)number;
            }
            else
            {
                return false;
            }
        }

        return count == field.Dimensions;
    }

    private static bool TryCopy<T>(JsonValue array, Span<T> components)
        where T : INumber<T>
    {
        var count = 0;
        foreach (var element in array)
        {
            if (count == components.Length || !element.Value.IsNumber)
            {
                return false;
            }

            components[count++] = T.CreateTruncating(element.Value.Float);
        }

        return count == components.Length;
    }

    /// <summary>
    /// Normalizes a vector. Its length is rounded to <typeparamref name="TLength"/> before the division, so that distances equal those of Redis. A vector of
    /// zeros is unchanged.
    /// </summary>
    private static void Normalize<T, TLength>(Span<T> components)
        where T : INumber<T>
        where TLength : INumber<TLength>
    {
        var squares = 0.0;
        foreach (var component in components)
        {
            squares += double.CreateTruncating(component) * double.CreateTruncating(component);
        }

        var length = TLength.CreateTruncating(Math.Sqrt(squares));
        if (TLength.IsZero(length))
        {
            return;
        }

        foreach (ref var component in components)
        {
            component = T.CreateTruncating(TLength.CreateTruncating(component) / length);
        }
    }
}
