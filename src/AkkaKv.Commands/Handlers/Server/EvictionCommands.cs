using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>EVICTION PROTECT, UNPROTECT and LIST.</summary>
/// <remarks>
/// The rules are the setting <c>maxmemory-protected</c>. Unlike CONFIG SET, these commands change single rules, apply to all nodes wherever they are sent, and
/// outlast a restart: in the catalog, or without one in the saved settings of the master and its replicas.
/// </remarks>
internal sealed class EvictionCommands(
    ServerSettings settings, IReplicationControl replication, CatalogGate catalog, ShardSettings shardSettings, AtomicConfigSetApplier applier)
{
    /// <summary>Shows the rules by which this node evicts.</summary>
    public static void List(CommandContext context)
    {
        EvictionProtection rules = context.Settings.MaxMemoryProtected;
        context.Reply.Map(2);
        context.Reply.Bulk("prefixes"u8);
        context.Reply.Array(rules.Prefixes.Count);
        foreach (string prefix in rules.Prefixes)
        {
            context.Reply.Bulk(prefix);
        }

        context.Reply.Bulk("databases"u8);
        context.Reply.Array(rules.Databases.Count);
        foreach (int database in rules.Databases)
        {
            context.Reply.Integer(database);
        }
    }

    /// <summary>Runs PROTECT or UNPROTECT. If there is a catalog, it already has the change.</summary>
    public void Change(CommandContext context)
    {
        bool hasCatalog = catalog.Host is { TakesChanges: true };
        if (Plan(context.Args, out string next) is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        if (replication.IsReplica && !hasCatalog)
        {
            context.Reply.Error(CommonErrorReplies.ReadOnly);
            return;
        }

        applier.ApplyOne(Setting.MaxMemoryProtected, next);
        if (!hasCatalog && shardSettings.ShareAndSave(Setting.MaxMemoryProtected) is { } problem)
        {
            context.Reply.Error($"{problem}. The change applies, but only until this server restarts");
            return;
        }

        context.Reply.Ok();
    }

    /// <summary>Works out the setting's next value. Returns the error, or null.</summary>
    public string? Plan(in RequestArguments request, out string next)
    {
        next = "";
        bool protects = Ascii.EqualsIgnoreCase(request[1], "PROTECT"u8);
        if (EvictionProtection.Parse(request.ToList().Skip(2).Select(word => Encoding.Latin1.GetString(word)), out EvictionProtection named) is { } wrong)
        {
            return $"ERR {wrong}";
        }

        if (protects && named.Databases.Any(database => database >= settings.Databases))
        {
            return "ERR DB index is out of range";
        }

        // The catalog's rules count even if this node has others, or the change would drop them at all nodes.
        EvictionProtection present = catalog.Host?.FindAgreed(CatalogValues.KeyOf(Setting.MaxMemoryProtected)) is { } agreed
            && EvictionProtection.Parse(agreed, out EvictionProtection shared) is null ? shared : settings.MaxMemoryProtected;
        IEnumerable<string> words = protects ? present.Words.Concat(named.Words) : present.Without(named).Words;
        string? refusal = EvictionProtection.Parse(words, out EvictionProtection result) ?? applier.FindLevelRefusal(Setting.MaxMemoryProtected);
        next = result.ToString();
        return refusal is null ? null : $"ERR {refusal}";
    }
}
