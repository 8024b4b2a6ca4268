using AkkaKv.Definitions;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>Parses the database number argument of SELECT, MOVE and COPY … DB.</summary>
internal static class DatabaseArgument
{
    /// <summary>
    /// Parses argument <paramref name="argument"/> as a database number. On failure, writes the error and returns false. As in Redis, a number beyond 32 bits
    /// gets a different error.
    /// </summary>
    public static bool TryReadDatabase(this CommandContext context, int argument, out Database database)
    {
        database = context.Database;
        if (!context.TryReadInteger(argument, out long number))
        {
            return false;
        }

        if (number is < int.MinValue or > int.MaxValue)
        {
            return context.Refuse("ERR value is out of range, value must between -2147483648 and 2147483647"u8);
        }

        if (number < 0 || number >= context.Store.DatabaseCount)
        {
            return context.Refuse(CommonErrorReplies.DatabaseOutOfRange);
        }

        database = context.Store[(int)number];
        return true;
    }
}
