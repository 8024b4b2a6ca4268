using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>The commands on one element of a vector set. As in Redis, they publish no keyspace events, not even <c>del</c>.</summary>
internal static class VectorSetElementCommands
{
    /// <summary>VISMEMBER key element.</summary>
    public static void IsMember(CommandContext context)
    {
        if (context.TryRead(context.Args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
        {
            context.Reply.Boolean(entry.Exists && entry.ReadVectorSet().TryFind(context.Args[2], out _));
        }
    }

    /// <summary>VGETATTR key element.</summary>
    public static void GetAttributes(CommandContext context)
    {
        if (TryFind(context, out _, out VectorElement element))
        {
            ReplyAttributes(context.Reply, element.Attributes);
        }
    }

    /// <summary>VSETATTR key element attributes.</summary>
    public static void SetAttributes(CommandContext context)
    {
        if (context.TryWrite(context.Args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
        {
            ReplyChanged(context, entry.Exists && context.Database.EditVectorSet(entry).SetAttributes(context.Args[2], context.Args[3]));
        }
    }

    /// <summary>VREM key element.</summary>
    public static void Remove(CommandContext context)
    {
        if (!context.TryWrite(context.Args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
        {
            return;
        }

        bool wasLast = entry.Exists && entry.ReadVectorSet().Count == 1;
        bool isRemoved = entry.Exists && context.Database.EditVectorSet(entry).Remove(context.Args[2]);
        ReplyChanged(context, isRemoved);
        if (isRemoved && wasLast)
        {
            context.Database.Remove(context.Args[1]);
        }
    }

    /// <summary>
    /// VLOAD key element attributes record: an AkkaKv command that loads one element of a vector set. Slot moves use it for sets that are too large for
    /// RESTORE.
    /// </summary>
    public static void Load(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (context.TryWrite(args[1], ModuleTypes.VectorSet, out KeyValueEntry entry)
            && context.Require(context.Database.TryLoadVector(args[1], entry, args[2], args[3], args[4]),
                "ERR the record is damaged or does not continue this vector set"u8))
        {
            context.Touch(context.Database.Find(args[1]));
            context.SignalModified(args[1]);
            context.Reply.Ok();
        }
    }

    /// <summary>Finds the vector set element that the second argument names. If there is none, writes a null or an error and returns false.</summary>
    public static bool TryFind(CommandContext context, out VectorSetParameters shape, out VectorElement element)
    {
        shape = default;
        element = default;
        if (!context.TryRead(context.Args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
        {
            return false;
        }

        if (entry.Exists && entry.ReadVectorSet().TryFind(context.Args[2], out element))
        {
            shape = entry.ReadVectorSet().Shape;
            return true;
        }

        context.Reply.NullBulk();
        return false;
    }

    public static void ReplyAttributes(ReplyWriter reply, ReadOnlySpan<byte> attributes)
    {
        if (attributes.IsEmpty)
        {
            reply.NullBulk();
        }
        else
        {
            reply.Bulk(attributes);
        }
    }

    private static void ReplyChanged(CommandContext context, bool isChanged)
    {
        if (isChanged)
        {
            context.SignalModified(context.Args[1]);
        }

        context.Reply.Boolean(isChanged);
    }
}
