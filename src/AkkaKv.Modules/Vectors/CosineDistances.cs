using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace AkkaKv.Modules.Vectors;

/// <summary>
/// Cosine distances of stored vectors, from 0 (the same direction) to 2. Every processor gives the same bits, so that replicas build the same graph: integer
/// sums are exact, and floats are summed in one fixed order, which is that of Redis on a processor with AVX2.
/// </summary>
internal static unsafe class CosineDistances
{
    private const float Farthest = 2;

    /// <summary>
    /// The distance between two stored vectors, each given with its quantization range (<see cref="VectorScaleFactors.Range"/>). The result is symmetric and
    /// never NaN.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public static float Between(VectorFormat format, byte* left, float leftRange, byte* right, float rightRange)
    {
        float distance;
        if (format.Quantization == Quantization.Q8)
        {
            float dot = Dot((sbyte*)left, (sbyte*)right, format.Dimensions);
            var scale = leftRange / VectorFormat.Q8Max * (rightRange / VectorFormat.Q8Max);

            // Round the cosine distance as Redis does: once, with a fused multiply-add, for vectors long enough for Redis's SIMD code; after both the
            // multiplication and the subtraction for shorter vectors.
            distance = format.Dimensions >= Vector256<sbyte>.Count ? MathF.FusedMultiplyAdd(-dot, scale, 1) : 1 - (dot * scale);
            distance = distance < 0 ? 0 : distance > Farthest ? Farthest : distance;
        }
        else if (format.Kernel != FloatDistanceKind.None)
        {
            return (float)FloatVectorDistanceFunctions.Between(format, left, right);
        }
        else if (format.Quantization == Quantization.None)
        {
            distance = 1 - Dot((float*)left, (float*)right, format.Dimensions);
        }
        else
        {
            distance = DifferentBits((ulong*)left, (ulong*)right, (format.Dimensions + 63) / 64) * Farthest / format.Dimensions;
        }

        return float.IsNaN(distance) ? Farthest : distance;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Dot(sbyte* left, sbyte* right, nint length)
    {
        var sums = Vector256<int>.Zero;
        nint index = 0;
        for (; index + Vector256<sbyte>.Count <= length; index += Vector256<sbyte>.Count)
        {
            var x = Vector256.Load(left + index);
            var y = Vector256.Load(right + index);

            // Adding two products of 8-bit vector components cannot overflow 16 bits, because no component is -128.
            if (Avx2.IsSupported)
            {
                sums += Avx2.MultiplyAddAdjacent(Avx2.MultiplyAddAdjacent(Avx2.Abs(x), Avx2.Sign(y, x)), Vector256<short>.One);
            }
            else
            {
                var pairs = (Vector256.WidenLower(x) * Vector256.WidenLower(y)) + (Vector256.WidenUpper(x) * Vector256.WidenUpper(y));
                sums += Vector256.WidenLower(pairs) + Vector256.WidenUpper(pairs);
            }
        }

        var sum = Vector256.Sum(sums);
        for (; index < length; index++)
        {
            sum += left[index] * right[index];
        }

        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static float Dot(float* left, float* right, nint length)
    {
        const int lanes = 8;
        var sum = 0f;
        nint index = 0;
        if (length >= 2 * lanes)
        {
            Vector256<float> even = default, odd = default;
            for (; index + (2 * lanes) <= length; index += 2 * lanes)
            {
                even = Vector256.FusedMultiplyAdd(Vector256.Load(left + index), Vector256.Load(right + index), even);
                odd = Vector256.FusedMultiplyAdd(Vector256.Load(left + index + lanes), Vector256.Load(right + index + lanes), odd);
            }

            var both = even + odd;
            var four = both.GetLower() + both.GetUpper();
            sum = four[0] + four[1] + (four[2] + four[3]);
        }
        else if (length >= lanes)
        {
            var x = Vector256.Load(left) * Vector256.Load(right);
            sum = x[0] + x[1] + x[2] + x[3];
            for (index = lanes; index < length; index++)
            {
                sum += left[index] * right[index];
            }

            return sum + (x[4] + x[5] + x[6] + x[7]);
        }

        for (; index < length; index++)
        {
            sum += left[index] * right[index];
        }

        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int DifferentBits(ulong* left, ulong* right, nint words)
    {
        var count = 0;
        for (nint index = 0; index < words; index++)
        {
            count += BitOperations.PopCount(left[index] ^ right[index]);
        }

        return count;
    }
}
