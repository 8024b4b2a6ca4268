using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>The commands that show how a vector set and its elements are stored.</summary>
internal static class VectorSetInspectionCommands
{
    private const int InfoFields = 9;

    /// <summary>VCARD key.</summary>
    public static void Count(CommandContext context)
    {
        if (context.TryRead(context.Args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.Exists ? entry.ReadVectorSet().Count : 0);
        }
    }

    /// <summary>VDIM key.</summary>
    public static void Dimensions(CommandContext context)
    {
        if (context.TryFindSketch(1, ModuleTypes.VectorSet, forWrite: false, "ERR key does not exist"u8, out KeyValueEntry entry))
        {
            context.Reply.Integer(entry.ReadVectorSet().Shape.Dimensions);
        }
    }

    /// <summary>VINFO key.</summary>
    public static void Info(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.NullArray();
            return;
        }

        VectorSetView set = entry.ReadVectorSet();
        context.Reply.Map(InfoFields);
        context.Reply.SimpleString("quant-type"u8);
        context.Reply.SimpleString(NameOf(set.Shape.Quantization));
        context.ReplyField("hnsw-m"u8, set.Shape.M);
        context.ReplyField("vector-dim"u8, set.Shape.Dimensions);
        context.ReplyField("projection-input-dim"u8, set.Shape.ProjectedFrom);
        context.ReplyField("size"u8, set.Count);
        context.ReplyField("max-level"u8, set.MaxLevel);
        context.ReplyField("attributes-count"u8, set.AttributeCount);

        // Redis gives each vector set a unique id, which its background threads use. AkkaKv has no such id, so VINFO reports 0.
        context.ReplyField("vset-uid"u8, 0);
        context.ReplyField("hnsw-max-node-uid"u8, set.Insertions);
    }

    /// <summary>VEMB key element [RAW].</summary>
    public static void Embedding(CommandContext context)
    {
        for (int index = 3; index < context.Args.Count; index++)
        {
            if (!context.Require(context.IsWord(index, "RAW"u8), "ERR invalid option"u8))
            {
                return;
            }
        }

        if (!VectorSetElementCommands.TryFind(context, out VectorSetParameters shape, out VectorElement element))
        {
            return;
        }

        if (context.Args.Count > 3)
        {
            ReplyStored(context.Reply, shape.Quantization, element);
            return;
        }

        Span<float> vector = VectorCommandScratchBuffers.ForCurrentThread.Vector(shape.Dimensions);
        element.CopyVectorTo(vector);
        context.Reply.Array(vector.Length);
        foreach (float component in vector)
        {
            context.Reply.Double(component);
        }
    }

    /// <summary>VLINKS key element [WITHSCORES].</summary>
    public static void Links(CommandContext context)
    {
        bool withScores = context.Args.Count == 4 && context.IsWord(3, "WITHSCORES"u8);
        if (!context.RequireArity(withScores || context.Args.Count == 3) || !VectorSetElementCommands.TryFind(context, out _, out VectorElement element))
        {
            return;
        }

        context.Reply.Array(element.Level + 1);
        for (int layer = element.Level; layer >= 0; layer--)
        {
            ReplyLinks(context.Reply, element, layer, withScores);
        }
    }

    private static ReadOnlySpan<byte> NameOf(Quantization quantization) => quantization switch
    {
        Quantization.None => "f32"u8,
        Quantization.Q8 => "int8"u8,
        _ => "bin"u8,
    };

    private static void ReplyStored(ReplyWriter reply, Quantization quantization, VectorElement element)
    {
        bool hasRange = quantization == Quantization.Q8;
        reply.Array(hasRange ? 4 : 3);
        reply.SimpleString(NameOf(quantization));
        reply.Bulk(element.Stored);
        reply.Double(element.Norm);
        if (hasRange)
        {
            reply.Double(element.Range);
        }
    }

    private static void ReplyLinks(ReplyWriter reply, VectorElement element, int layer, bool withScores)
    {
        int count = element.LinkCount(layer);
        if (withScores)
        {
            reply.Map(count);
        }
        else
        {
            reply.Array(count);
        }

        for (int index = 0; index < count; index++)
        {
            reply.Bulk(element.LinkAt(layer, index, out float distance).Name);
            if (withScores)
            {
                reply.Double(1 - (distance / 2));
            }
        }
    }
}
