using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>Parses FIELDS n field… at a fixed argument position at the end of a command.</summary>
internal static class HashFieldListParser
{
    /// <summary>The error for a count that is not an integer or is below 1, except in the HEXPIRE family.</summary>
    public const string NoCount = "ERR Number of fields must be a positive integer";

    /// <summary>Parses FIELDS and the count. On failure, writes the error and returns false.</summary>
    /// <param name="context">The running hash command.</param>
    /// <param name="at">The argument index of FIELDS.</param>
    /// <param name="noCount">The error for a count that is not an integer or is below 1.</param>
    /// <param name="first">The argument index of the first field.</param>
    public static bool TryRead(CommandContext context, int at, string noCount, out int first)
    {
        first = at + 2;

        // Do not check the FIELDS keyword in a replicated command: a Valkey master accepts any word in its place, and sends that word to its replicas.
        if (!context.IsWord(at, "FIELDS"u8) && !context.IsReplicated)
        {
            return context.Refuse("ERR Mandatory argument FIELDS is missing or not at the right position"u8);
        }

        if (!DecimalNumber.TryParse(context.Args[at + 1], out long count) || count < 1)
        {
            return context.Refuse(noCount);
        }

        if (count != context.Args.Count - first)
        {
            return context.Refuse("ERR The `numfields` parameter must match the number of arguments"u8);
        }

        return true;
    }
}
