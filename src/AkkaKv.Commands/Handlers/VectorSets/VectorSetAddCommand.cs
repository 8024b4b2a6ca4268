using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>
/// VADD key [REDUCE dimensions] FP32|VALUES vector element [option …]. The command is deterministic, so it is propagated unchanged. Unlike in Redis, it is
/// propagated even if the element already exists.
/// </summary>
internal static class VectorSetAddCommand
{
    private const int EfDefault = 200;

    /// <summary>
    /// The memory that a vector set element needs per unit of the HNSW parameter M: the graph's lowest level has 2 * M links per element, each with an id and a
    /// distance.
    /// </summary>
    private const int BytesPerM = 2 * (sizeof(int) + sizeof(float));

    public static void Run(CommandContext context)
    {
        int index = 2;
        long reduced = 0;
        if (context.IsWord(index, "REDUCE"u8))
        {
            index += 2;
            if (!context.TryReadBetween(index - 1, 1, VectorSetParameters.DimensionsMax, VectorArguments.InvalidVector, out reduced))
            {
                return;
            }
        }

        if (!context.TryReadVector(ref index, out Span<float> vector)
            || !context.Require(reduced <= vector.Length, VectorArguments.InvalidVector)
            || !context.RequireArity(index < context.Args.Count)
            || !TryReadOptions(context, index + 1, out VectorAddOptions options)
            || !context.TryWrite(context.Args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
        {
            return;
        }

        VectorSetParameters shape = reduced == 0
            ? new(vector.Length, options.Quantization, options.M)
            : new((int)reduced, options.Quantization, options.M, vector.Length);
        if ((entry.Exists ? RequireMatchingParameters(context, shape, entry.ReadVectorSet().Shape) : MayCreate(context, shape))
            && TryPrepare(context, shape, ref vector))
        {
            Add(context, entry, shape, context.Args[index], vector, options);
        }
    }

    private static bool TryReadOptions(CommandContext context, int first, out VectorAddOptions options)
    {
        (Quantization quantization, long m, long ef, int attributesAt) = (Quantization.Q8, VectorSetParameters.MDefault, EfDefault, 0);
        bool isValid = true;
        for (int index = first; isValid && index < context.Args.Count; index++)
        {
            if (context.IsOption(index, "EF"u8))
            {
                isValid = context.TryReadEf(++index, out ef);
            }
            else if (context.IsOption(index, "M"u8))
            {
                isValid = context.TryReadBetween(++index, VectorSetParameters.MMin, VectorSetParameters.MMax, "ERR invalid M"u8, out m);
            }
            else if (context.IsOption(index, "SETATTR"u8))
            {
                attributesAt = ++index;
            }
            else if (QuantizationAt(context, index) is { } named)
            {
                quantization = named;
            }
            else
            {
                // VADD's CAS option is accepted but ignored: in Redis it only moves part of the work to another thread.
                isValid = context.Require(context.IsWord(index, "CAS"u8), "ERR invalid option after element"u8);
            }
        }

        options = new VectorAddOptions(quantization, (int)m, (int)ef, attributesAt);
        return isValid;
    }

    private static Quantization? QuantizationAt(CommandContext context, int index) =>
        context.IsWord(index, "Q8"u8) ? Quantization.Q8
        : context.IsWord(index, "NOQUANT"u8) ? Quantization.None
        : context.IsWord(index, "BIN"u8) ? Quantization.Binary
        : null;

    private static bool RequireMatchingParameters(CommandContext context, VectorSetParameters asked, VectorSetParameters set)
    {
        if (!context.Require(asked.Quantization == set.Quantization, "ERR asked quantization mismatch with existing vector set"u8)
            || !context.Require(asked.M == set.M, "ERR asked M value mismatch with existing vector set"u8))
        {
            return false;
        }

        int given = asked.InputDimensions;
        if (set.ProjectedFrom == 0)
        {
            return given == set.Dimensions
                ? context.Require(asked.ProjectedFrom == 0, "ERR cannot add projection to existing set without projection"u8)
                : context.RefuseDimensions(given, set);
        }

        return asked.ProjectedFrom != 0 && asked.Dimensions == set.Dimensions ? context.RequireProjectable(given, set) : context.RefuseDimensions(given, set);
    }

    private static bool MayCreate(CommandContext context, VectorSetParameters shape)
    {
        // The only parameter of the new vector set that can be invalid here is the size of its REDUCE projection; the others were checked during parsing.
        if (!shape.IsValid)
        {
            context.Reply.Error(
                $"ERR the projection is too large: the dimensions before and after REDUCE, multiplied, "
                    + $"may be at most {VectorSetParameters.ProjectionCellsMax}");
        }

        return shape.IsValid;
    }

    /// <summary>Validates the vector of a VADD and, if the set uses REDUCE, replaces it with its lower-dimensional projection.</summary>
    private static bool TryPrepare(CommandContext context, VectorSetParameters shape, ref Span<float> vector)
    {
        if (!LargeAllocationCheck.Allows(context, (shape.Dimensions * sizeof(float)) + (shape.M * BytesPerM)))
        {
            return false;
        }

        vector = shape.ProjectedFrom == 0 ? vector : VectorCommandScratchBuffers.ForCurrentThread.Project(vector, shape.Dimensions);
        if (VectorArguments.HasFiniteNorm(vector))
        {
            return true;
        }

        // A Redis master accepts a non-finite vector, so its replica must create the element too, with a zero vector.
        vector.Clear();
        return context.Require(context.IsReplicated, VectorArguments.InvalidVector);
    }

    private static void Add(
        CommandContext context, KeyValueEntry entry, VectorSetParameters shape, ReadOnlySpan<byte> name, ReadOnlySpan<float> vector, VectorAddOptions options)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        ReadOnlySpan<byte> attributes = options.AttributesAt == 0 ? default : context.Args[options.AttributesAt];
        VectorSetEditor set = entry.Exists ? context.Database.EditVectorSet(entry) : context.Database.CreateVectorSet(key, shape);
        bool isAdded = set.Add(name, vector, options.Ef, attributes);
        if (!isAdded && options.AttributesAt != 0 && attributes.IsEmpty)
        {
            set.SetAttributes(name, default);
        }

        if (!entry.Exists)
        {
            context.Touch(context.Database.Find(key));
        }

        context.SignalModified(key);
        context.Reply.Boolean(isAdded);
    }

    /// <summary>The options of a VADD command. <paramref name="AttributesAt"/> is the index of the argument after SETATTR, or 0 without SETATTR.</summary>
    private readonly record struct VectorAddOptions(Quantization Quantization, int M, int Ef, int AttributesAt);
}
