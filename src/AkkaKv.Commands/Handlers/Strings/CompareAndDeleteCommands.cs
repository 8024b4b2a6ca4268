using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>
/// DELEX and DELIFEQ, which delete a string only if its value meets a condition, and DIGEST, which returns a hash of the value for such conditions.
/// </summary>
internal static class CompareAndDeleteCommands
{
    /// <summary>DIGEST key: replies with a hash of the string value, or null if the key is missing.</summary>
    public static void Digest(CommandContext context)
    {
        if (!context.TryReadString(context.Args[1], out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.NullBulk();
            return;
        }

        Span<byte> digest = stackalloc byte[StringComparisonCondition.DigestLength];
        StringComparisonCondition.WriteDigest(entry.StringValue, digest);
        context.Reply.Bulk(digest);
    }

    /// <summary>
    /// DELEX key [IFEQ value | IFNE value | IFDEQ digest | IFDNE digest]: deletes the key if the condition holds, and replies with 1 if it was deleted. Without
    /// a condition, the key may have any type.
    /// </summary>
    public static void DeleteIf(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (context.Args.Count == 2)
        {
            End(context, removes: context.LookupWrite(key).Exists);
            return;
        }

        if (context.Args.Count != 4)
        {
            context.WrongArgumentCount();
            return;
        }

        KeyValueEntry entry = context.LookupRead(key);
        SetAndGetExFlags condition = SetAndGetExOptions.ComparisonOf(context.Args[2]);
        if (!entry.Exists)
        {
            context.Reply.Integer(0);
        }
        else if (entry.Type != DataType.String)
        {
            context.Reply.Error("ERR Key should be of string type if conditions are specified"u8);
        }
        else if (condition == SetAndGetExFlags.None)
        {
            context.Reply.Error("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE"u8);
        }
        else if (StringComparisonCondition.TryTest(context, condition, context.Args[3], entry.StringValue, out bool holds))
        {
            End(context, holds);
        }
    }

    /// <summary>Valkey's DELIFEQ key value: deletes the key if it has the given value, and replies with 1 if it was deleted.</summary>
    public static void DeleteIfEqual(CommandContext context)
    {
        if (context.TryWriteString(context.Args[1], out KeyValueEntry entry))
        {
            End(context, removes: entry.Exists && entry.StringValue.SequenceEqual(context.Args[2]));
        }
    }

    private static void End(CommandContext context, bool removes)
    {
        if (removes)
        {
            ReadOnlySpan<byte> key = context.Args[1];
            bool lazily = context.Settings.LazyFreeLazyUserDel;
            context.LazyFree.Remove(context.Database, key, lazily);
            context.SignalModified(key);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key);
            DeterministicPropagation.Delete(context, key, lazily);
        }

        context.Reply.Integer(removes ? 1 : 0);
    }
}
