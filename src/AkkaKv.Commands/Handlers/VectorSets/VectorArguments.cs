using System.Runtime.InteropServices;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>Parsing and checks shared by VADD and VSIM. A method that returns false has written the error.</summary>
internal static class VectorArguments
{
    private const int EfMax = 1_000_000;

    /// <summary>
    /// The largest squared length allowed for a vector. Lengths are computed in single precision, and half of the largest float leaves room for rounding errors
    /// in any order of summation.
    /// </summary>
    private const double SquaredLengthMax = float.MaxValue / 2;

    public static ReadOnlySpan<byte> InvalidVector => "ERR invalid vector specification"u8;

    /// <summary>Reads <c>FP32 bytes</c> or <c>VALUES count number…</c> into the thread's buffer, and advances <paramref name="index"/> past it.</summary>
    public static bool TryReadVector(this CommandContext context, scoped ref int index, out Span<float> vector)
    {
        vector = default;
        bool isRead = index + 1 < context.Args.Count
            && (context.IsWord(index, "FP32"u8)
                ? TryReadBytes(context.Args[index + 1], out vector)
                : context.IsWord(index, "VALUES"u8) && TryReadValues(context, ref index, out vector));
        index += 2;
        return context.Require(isRead, InvalidVector);
    }

    /// <summary>Whether a vector's components and length are finite, so that every distance to the vector is a number.</summary>
    public static bool HasFiniteNorm(ReadOnlySpan<float> vector)
    {
        double squaredLength = 0;
        foreach (double component in vector)
        {
            squaredLength += component * component;
        }

        return squaredLength <= SquaredLengthMax;
    }

    /// <summary>Whether the argument at the index is the named option and is followed by a value.</summary>
    public static bool IsOption(this CommandContext context, int index, ReadOnlySpan<byte> name) =>
        index + 1 < context.Args.Count && context.IsWord(index, name);

    public static bool TryReadBetween(this CommandContext context, int index, long least, long most, ReadOnlySpan<byte> error, out long value) =>
        context.Require(DecimalNumber.TryParse(context.Args[index], out value) && value >= least && value <= most, error);

    public static bool TryReadEf(this CommandContext context, int index, out long ef) => context.TryReadBetween(index, 1, EfMax, "ERR invalid EF"u8, out ef);

    /// <summary>Writes the error reply for a vector whose number of dimensions differs from the vector set's, and returns false.</summary>
    public static bool RefuseDimensions(this CommandContext context, int given, VectorSetParameters shape)
    {
        return context.Refuse($"ERR Vector dimension mismatch - got {given} but set has {shape.Dimensions}");
    }

    public static bool RequireProjectable(this CommandContext context, int given, VectorSetParameters shape)
    {
        if (given != shape.ProjectedFrom)
        {
            context.Reply.Error($"ERR Input dimension mismatch for projection - got {given} but projection expects {shape.ProjectedFrom}");
        }

        return given == shape.ProjectedFrom;
    }

    private static bool TryReadBytes(scoped ReadOnlySpan<byte> bytes, out Span<float> vector)
    {
        vector = default;
        if (bytes.Length % sizeof(float) != 0 || bytes.Length / sizeof(float) is 0 or > VectorSetParameters.DimensionsMax)
        {
            return false;
        }

        vector = VectorCommandScratchBuffers.ForCurrentThread.Vector(bytes.Length / sizeof(float));
        bytes.CopyTo(MemoryMarshal.AsBytes(vector));
        return true;
    }

    private static bool TryReadValues(CommandContext context, scoped ref int index, out Span<float> vector)
    {
        RequestArguments args = context.Args;
        int first = index + 2;
        vector = default;
        if (!DecimalNumber.TryParse(args[index + 1], out long count) || count < 1 || count > Math.Min(VectorSetParameters.DimensionsMax, args.Count - first))
        {
            return false;
        }

        vector = VectorCommandScratchBuffers.ForCurrentThread.Vector((int)count);
        for (int component = 0; component < vector.Length; component++)
        {
            if (!DoubleReader.TryParse(args[first + component], out double value))
            {
                return false;
            }

            vector[component] = (float)value;
        }

        index += vector.Length;
        return true;
    }
}
