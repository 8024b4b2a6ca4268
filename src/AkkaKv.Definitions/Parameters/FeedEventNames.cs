using System.Collections.Frozen;
using System.Text;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Definitions.Parameters;

/// <summary>The names that the event of a feed's entry can have.</summary>
internal static class FeedEventNames
{
    /// <summary>The events that are not named after a command.</summary>
    private static readonly FrozenSet<string> Others = FrozenSet.Create(
        StringComparer.Ordinal,
        "copy_to", "evicted", "expired", "gap", "georadiusstore", "hexpired", "move_from", "move_to", "rename_from", "rename_to", "sortstore",
        "ts.add:dest", "ts.createrule:dest", "ts.createrule:src", "ts.deleterule:dest", "ts.deleterule:src",
        "xgroup-create", "xgroup-createconsumer", "xgroup-delconsumer", "xgroup-destroy", "xgroup-setid", "zincr");

    /// <summary>Says which of the names no entry can have; null if all are known.</summary>
    public static string? FindProblem(IEnumerable<string> names) =>
        names.FirstOrDefault(name => !Others.Contains(name) && CommandTable.Default.Find(Encoding.ASCII.GetBytes(name)) is null) is { } unknown
            ? $"a feed has no event '{unknown}'. Events have names such as set, hset, del, expired and evicted"
            : null;
}
