using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>The commands that use keys which they do not name. In a transaction or script, a master runs them together with the other shards.</summary>
public static class KeyspaceCommands
{
    /// <summary>Whether a command reads the names or the number of all keys.</summary>
    public static bool Lists(CommandRow row) => row.FullName is "keys" or "scan" or "dbsize" or "randomkey";

    /// <summary>Whether a command finds its keys in an index.</summary>
    public static bool Searches(CommandRow row) => row.Routing is { To: RoutingTarget.Query };

    /// <summary>Whether a command removes all keys of one database or of all.</summary>
    public static bool Flushes(CommandRow row) => row.FullName is "flushdb" or "flushall";

    /// <summary>Whether a command lists, searches or flushes.</summary>
    public static bool CoversAllKeys(CommandRow row) => Lists(row) || Searches(row) || Flushes(row);

    /// <summary>Whether a queued command needs all shards.</summary>
    public static bool SpansShardsWhenQueued(CommandRow row) => CoversAllKeys(row) || row.FullName == "info";

    /// <summary>Whether a script's call needs all shards. INFO does only if it asks for the keys, because scripts use it to learn the version.</summary>
    public static bool SpansShardsInScript(CommandRow row, in RequestArguments request)
    {
        for (int i = 1; i < request.Count && row.FullName == "info"; i++)
        {
            if (Ascii.EqualsIgnoreCase(request[i], "keyspace"u8))
            {
                return true;
            }
        }

        return CoversAllKeys(row);
    }

    /// <summary>Whether a command may read or change the other end of a time series' rule.</summary>
    public static bool MayUseRules(CommandRow row) => row.Module == BuiltInModule.TimeSeries || row.FullName is "rename" or "renamenx";

    /// <summary>Whether a command is SORT or SORT_RO.</summary>
    public static bool Sorts(CommandRow row) => row.FullName is "sort" or "sort_ro";

    /// <summary>Whether a request is a SORT that makes the names of keys from its elements.</summary>
    public static bool SortsByPattern(CommandRow row, in RequestArguments request)
    {
        for (int i = 2; i + 1 < request.Count && Sorts(row); i++)
        {
            if ((Ascii.EqualsIgnoreCase(request[i], "BY"u8) || Ascii.EqualsIgnoreCase(request[i], "GET"u8)) && request[i + 1].Contains((byte)'*'))
            {
                return true;
            }
        }

        return false;
    }
}
