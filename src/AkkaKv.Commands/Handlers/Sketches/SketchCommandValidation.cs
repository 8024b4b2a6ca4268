using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Sketches;

/// <summary>Checks shared by the count-min sketch, top-k and t-digest commands. A check that returns false has written the error.</summary>
internal static class SketchCommandValidation
{
    /// <summary>Replies with <paramref name="error"/> if the condition is false. Returns the condition.</summary>
    public static bool Require(this CommandContext context, bool condition, ReadOnlySpan<byte> error)
    {
        if (!condition)
        {
            context.Reply.Error(error);
        }

        return condition;
    }

    /// <summary>Checks an argument count that the command table's arity cannot express.</summary>
    public static bool RequireArity(this CommandContext context, bool condition)
    {
        if (!condition)
        {
            context.WrongArgumentCount();
        }

        return condition;
    }

    /// <summary>
    /// Refuses to merge sketches whose total size exceeds the limit. A merge blocks other clients, and a short request can name a large source sketch many
    /// times.
    /// </summary>
    public static bool RequireMergeable(this CommandContext context, long bytes, int megabytesMax)
    {
        if (bytes <= megabytesMax * 1024L * 1024 || context.IsReplicated)
        {
            return true;
        }

        return context.Refuse($"ERR the sources of a merge may have at most {megabytesMax} MB together");
    }

    /// <summary>Looks up the sketch key that an argument names. Unlike other data types, a sketch must be created explicitly before it is used.</summary>
    public static bool TryFindSketch(
        this CommandContext context, int index, DataType type, bool forWrite, ReadOnlySpan<byte> missing, out KeyValueEntry entry) =>
        (forWrite ? context.TryWrite(context.Args[index], type, out entry) : context.TryRead(context.Args[index], type, out entry))
        && context.Require(entry.Exists, missing);

    /// <summary>Writes one name-value pair of a sketch's INFO reply.</summary>
    public static void ReplyField(this CommandContext context, ReadOnlySpan<byte> name, long value)
    {
        context.Reply.SimpleString(name);
        context.Reply.Integer(value);
    }
}
