using System.Numerics;
using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.VectorSets;

/// <summary>
/// The projection matrix for VADD's REDUCE option: the first rows of a Hadamard matrix, scaled as in Redis. The matrix depends only on its dimensions, so
/// vector sets do not store it.
/// </summary>
public static class VectorProjection
{
    /// <summary>Reduces a vector to as many dimensions as <paramref name="output"/> has. The input and output must not overlap.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Apply(ReadOnlySpan<float> input, Span<float> output)
    {
        var scale = ScaleFor(input.Length);
        for (var row = 0; row < output.Length; row++)
        {
            var sum = 0f;
            for (var column = 0; column < input.Length; column++)
            {
                sum += Cell(row, column, scale) * input[column];
            }

            output[row] = sum;
        }
    }

    /// <summary>Writes the projection matrix row by row, the layout used in RDB files.</summary>
    internal static void WriteMatrix(int columns, Span<float> matrix)
    {
        var scale = ScaleFor(columns);
        for (var index = 0; index < matrix.Length; index++)
        {
            matrix[index] = Cell(index / columns, index % columns, scale);
        }
    }

    private static float ScaleFor(int columns) => (float)(1 / Math.Sqrt(columns));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static float Cell(int row, int column, float scale) =>
        BitConverter.Int32BitsToSingle(BitConverter.SingleToInt32Bits(scale) | (BitOperations.PopCount((uint)(row & column)) << 31));
}
