using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>FIELDS n field…, at a fixed place at the end of a command.</summary>
internal static class FieldList
{
    /// <summary>The error for a number that is none or below 1, except in the HEXPIRE family.</summary>
    public const string NoCount = "ERR Number of fields must be a positive integer";

    /// <summary>Reads the words before the fields; <paramref name="first"/> is the first field's argument. On failure the error is written and false returned.</summary>
    /// <param name="context">The command.</param>
    /// <param name="at">Where FIELDS must stand.</param>
    /// <param name="noCount">The error for a number that is none or below 1.</param>
    /// <param name="first">Where the fields begin.</param>
    public static bool TryRead(CommandContext context, int at, string noCount, out int first)
    {
        first = at + 2;

        // Valkey takes any word here, and propagates it.
        if (!context.IsWord(at, "FIELDS"u8) && !context.IsReplicated)
        {
            context.Reply.Error("ERR Mandatory argument FIELDS is missing or not at the right position"u8);
            return false;
        }

        if (!DecimalNumber.TryParse(context.Args[at + 1], out long count) || count < 1)
        {
            context.Reply.Error(noCount);
            return false;
        }

        if (count != context.Args.Count - first)
        {
            context.Reply.Error("ERR The `numfields` parameter must match the number of arguments"u8);
            return false;
        }

        return true;
    }
}
