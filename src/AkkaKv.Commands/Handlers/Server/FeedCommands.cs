using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>FEED ADD, REMOVE and LIST.</summary>
/// <remarks>The feeds are the setting <c>feeds</c>, which these commands change as those of <see cref="EvictionCommands"/> change theirs.</remarks>
internal sealed class FeedCommands(
    ServerSettings settings, IReplicationControl replication, CatalogGate catalog, ShardSettings shardSettings, AtomicConfigSetApplier applier)
{
    /// <summary>Shows the feeds that this node has.</summary>
    public static void List(CommandContext context)
    {
        ReplyWriter reply = context.Reply;
        reply.Array(context.Settings.Feeds.Count);
        foreach (FeedRule feed in context.Settings.Feeds.All)
        {
            reply.Map(6);
            reply.Bulk("stream"u8);
            reply.Bulk(feed.Stream);
            WriteList(reply, "prefixes"u8, feed.Prefixes);
            reply.Bulk("db"u8);
            reply.Integer(feed.Target.Database);
            WriteList(reply, "events"u8, feed.Events);
            reply.Bulk("maxlen"u8);
            reply.Integer(feed.Target.MaxLength);
            reply.Bulk("values"u8);
            reply.Integer(feed.ValueBytesMax);
        }
    }

    /// <summary>Runs ADD or REMOVE. If there is a catalog, it already has the change.</summary>
    public void Change(CommandContext context) =>
        context.ReplyOkUnless(Plan(context.Args, out string next) ?? Apply(next));

    /// <summary>Works out the setting's next value. Returns the error, or null.</summary>
    public string? Plan(in RequestArguments request, out string next)
    {
        // The catalog's feeds count even if this node has others, or the change would drop them at all nodes.
        FeedRules present = catalog.Host?.FindAgreed(CatalogValues.KeyOf(Setting.Feeds)) is { } agreed
            && FeedRules.Parse(agreed, out FeedRules shared) is null ? shared : settings.Feeds;
        List<string> words = [.. request.ToList().Skip(2).Select(word => Encoding.Latin1.GetString(word))];
        FeedRules result = present.Without(words[0]);
        string? refusal = Ascii.EqualsIgnoreCase(request[1], "ADD"u8) ? PlanAddition(words, ref result) : null;
        next = result.ToString();
        return refusal is null ? null : $"ERR {refusal}";
    }

    private static void WriteList(ReplyWriter reply, ReadOnlySpan<byte> name, IReadOnlyList<string> words)
    {
        reply.Bulk(name);
        reply.Array(words.Count);
        foreach (string word in words)
        {
            reply.Bulk(word);
        }
    }

    private string? PlanAddition(List<string> words, ref FeedRules rules) => FeedRule.Parse(words, out FeedRule? feed)
        ?? (feed!.Target.Database >= settings.Databases ? "DB index is out of range" : null)
        ?? applier.FindLevelRefusal(Setting.Feeds)
        ?? rules.TryAdd(feed, out rules);

    private string? Apply(string next)
    {
        bool hasCatalog = catalog.Host is { TakesChanges: true };
        if (replication.IsReplica && !hasCatalog)
        {
            return Encoding.ASCII.GetString(CommonErrorReplies.ReadOnly);
        }

        applier.ApplyOne(Setting.Feeds, next);
        return !hasCatalog && shardSettings.ShareAndSave(Setting.Feeds) is { } problem
            ? $"{problem}. The change applies, but only until this server restarts"
            : null;
    }
}
