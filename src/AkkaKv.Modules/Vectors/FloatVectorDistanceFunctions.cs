using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace AkkaKv.Modules.Vectors;

/// <summary>
/// Selects the component type and the distance metric for a search index's vectors. The cosine metric uses the inner product of normalized vectors.
/// </summary>
internal enum FloatDistanceKind : byte
{
    /// <summary>No search index distance function applies, because the vectors belong to a vector set.</summary>
    None,
    Product16,
    Product32,
    Product64,
    Squares16,
    Squares32,
    Squares64,
}

/// <summary>
/// Computes distances between a search index's vectors: 1 minus the inner product, or the sum of squared differences. As in Redis, sums use double precision
/// for 64-bit components and single precision otherwise. The order of the additions is fixed, so that every processor gives exactly the same result.
/// </summary>
internal static unsafe class FloatVectorDistanceFunctions
{
    private interface IVectorComponentReader<T>
        where T : unmanaged
    {
        static abstract T At(byte* vector, nint index);

        static abstract Vector256<T> From(byte* vector, nint index);
    }

    public static int ComponentBytesOf(FloatDistanceKind kernel) => kernel switch
    {
        FloatDistanceKind.Product16 or FloatDistanceKind.Squares16 => sizeof(ushort),
        FloatDistanceKind.Product64 or FloatDistanceKind.Squares64 => sizeof(double),
        _ => sizeof(float),
    };

    /// <summary>The distance of two vectors. It is symmetric, and positive infinity if it is not a finite number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double Between(VectorFormat format, byte* left, byte* right)
    {
        var distance = format.Kernel switch
        {
            FloatDistanceKind.Product32 => (double)(1 - Sum<float, DirectVectorComponentReader<float>>(left, right, format.Dimensions, squares: false)),
            FloatDistanceKind.Squares32 => (double)Sum<float, DirectVectorComponentReader<float>>(left, right, format.Dimensions, squares: true),
            _ => OfOtherWidth(format, left, right),
        };
        return double.IsFinite(distance) ? distance : double.PositiveInfinity;
    }

    // Computes the distance for vectors with 16-bit or 64-bit components. It is separate from the 32-bit case because the JIT compiler limits how much it
    // inlines into one method.
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static double OfOtherWidth(VectorFormat format, byte* left, byte* right) => format.Kernel switch
    {
        FloatDistanceKind.Product64 => 1 - Sum<double, DirectVectorComponentReader<double>>(left, right, format.Dimensions, squares: false),
        FloatDistanceKind.Squares64 => Sum<double, DirectVectorComponentReader<double>>(left, right, format.Dimensions, squares: true),
        FloatDistanceKind.Product16 => (double)(1 - SumOfHalves(left, right, format.Dimensions, squares: false)),
        _ => (double)SumOfHalves(left, right, format.Dimensions, squares: true),
    };

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static float SumOfHalves(byte* left, byte* right, nint length, bool squares) => Sum<float, HalfPrecisionComponents>(left, right, length, squares);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static T Sum<T, TComponents>(byte* left, byte* right, nint length, bool squares)
        where T : unmanaged, INumber<T>
        where TComponents : struct, IVectorComponentReader<T>
    {
        var sum = T.Zero;
        nint index = 0;
        nint lanes = Vector256<T>.Count;
        if (length >= lanes)
        {
            // Use four independent accumulators so that the processor can overlap the additions. With only one, each addition would wait for the previous one.
            Vector256<T> first = default, second = default, third = default, fourth = default;
            for (; index + (4 * lanes) <= length; index += 4 * lanes)
            {
                first = Add(first, TComponents.From(left, index), TComponents.From(right, index), squares);
                second = Add(second, TComponents.From(left, index + lanes), TComponents.From(right, index + lanes), squares);
                third = Add(third, TComponents.From(left, index + (2 * lanes)), TComponents.From(right, index + (2 * lanes)), squares);
                fourth = Add(fourth, TComponents.From(left, index + (3 * lanes)), TComponents.From(right, index + (3 * lanes)), squares);
            }

            for (; index + lanes <= length; index += lanes)
            {
                first = Add(first, TComponents.From(left, index), TComponents.From(right, index), squares);
            }

            var all = first + second + (third + fourth);
            var half = all.GetLower() + all.GetUpper();
            sum = typeof(T) == typeof(double) ? half[0] + half[1] : half[0] + half[1] + (half[2] + half[3]);
        }

        for (; index < length; index++)
        {
            var (x, y) = (TComponents.At(left, index), TComponents.At(right, index));
            sum += squares ? (x - y) * (x - y) : x * y;
        }

        return sum;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<T> Add<T>(Vector256<T> sums, Vector256<T> x, Vector256<T> y, bool squares)
    {
        if (squares)
        {
            x = y = x - y;
        }

        return typeof(T) == typeof(double)
            ? Vector256.FusedMultiplyAdd(x.AsDouble(), y.AsDouble(), sums.AsDouble()).As<double, T>()
            : Vector256.FusedMultiplyAdd(x.AsSingle(), y.AsSingle(), sums.AsSingle()).As<float, T>();
    }

    private readonly struct DirectVectorComponentReader<T> : IVectorComponentReader<T>
        where T : unmanaged
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static T At(byte* vector, nint index) => ((T*)vector)[index];

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector256<T> From(byte* vector, nint index) => Vector256.Load((T*)vector + index);
    }

    private readonly struct HalfPrecisionComponents : IVectorComponentReader<float>
    {
        // Constants for converting half-precision numbers to floats: the mask of the exponent bits once shifted to their position in a float, and the constant
        // that converts between the two exponent formats.
        private const int Exponent = 31 << 23;
        private const int BiasDifference = (127 - 15) << 23;
        private const int SmallestNormal = BiasDifference + (1 << 23);

        public static float At(byte* vector, nint index) => (float)((Half*)vector)[index];

        /// <summary>
        /// Converts half-precision vector components to floats with bit operations, because .NET has no SIMD instruction for it. No intermediate value is a
        /// subnormal float, which costs some processors a hundred cycles.
        /// </summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector256<float> From(byte* vector, nint index)
        {
            var bits = Vector256.WidenLower(Vector128.Load((short*)vector + index).ToVector256Unsafe());
            var magnitude = (bits & Vector256.Create(0x7FFF)) << 13;
            var exponent = magnitude & Vector256.Create(Exponent);
            var isSubnormal = Vector256.Equals(exponent, Vector256<int>.Zero);
            var isNotFinite = Vector256.Equals(exponent, Vector256.Create(Exponent));
            var shifted = magnitude + Vector256.Create(BiasDifference) + (isNotFinite & Vector256.Create(BiasDifference))
                + (isSubnormal & Vector256.Create(1 << 23));
            return (shifted.AsSingle() - (isSubnormal & Vector256.Create(SmallestNormal)).AsSingle()) | (bits & Vector256.Create(int.MinValue)).AsSingle();
        }
    }
}
