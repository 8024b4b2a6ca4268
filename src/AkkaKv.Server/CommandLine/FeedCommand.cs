using System.CommandLine;
using System.CommandLine.Parsing;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;

namespace AkkaKv.Server.CommandLine;

/// <summary><c>akkakv feed …</c>: manages the change feeds of a cluster or a single server.</summary>
internal sealed class FeedCommand
{
    private readonly Command _command = new(
        "feed", $"Write the changes of keys into a stream. A password is read from {ServerAddress.PasswordVariable}.");
    private readonly Argument<string> _stream = new("stream") { Description = "The key of the stream, which is also the feed's name." };
    private readonly Option<string[]> _prefixes = new("--prefix")
    {
        Description = "The beginning of the keys, as in user:. Repeat it for several. Default: all keys.",
    };
    private readonly Option<string> _database = new("--db") { Description = "The database of the keys and the stream. Default: 0.", HelpName = "number" };
    private readonly Option<string> _events = new("--events")
    {
        Description = "The events, with commas, as in set,del,expired. Default: all.",
        HelpName = "names",
    };
    private readonly Option<string> _maxLength = new("--max-length")
    {
        Description = $"The most entries that the stream keeps. Default: {FeedRule.DefaultMaxLength}.",
        HelpName = "entries",
    };
    private readonly Option<string> _values = new("--values")
    {
        Description = $"Put values of up to this size into the entries, at most {FeedRule.ValueBytesLimit}. Default: no values.",
        HelpName = "bytes",
    };

    private FeedCommand()
    {
        var subcommands = new RuleSubcommands(_command, ListAsync);
        subcommands.Add(new("list", "Show the feeds."));
        subcommands.Add(
            new("add", "Make a feed, or replace its options.") { _stream, _prefixes, _database, _events, _maxLength, _values },
            result => ["FEED", "ADD", .. ReadRule(result)],
            result => ReadStream(result) is null ? null : FeedRule.Parse(ReadRule(result), out _));
        subcommands.Add(new("remove", "End a feed. Its stream stays.") { _stream }, result => ["FEED", "REMOVE", ReadStream(result)!], check: RequireFeedAsync);
    }

    /// <summary>Creates the <c>akkakv feed</c> command.</summary>
    public static Command Create() => new FeedCommand()._command;

    private static async Task ListAsync(AdminSession session, HostPort server)
    {
        RespValue feeds = await session.CallAsync(server, "FEED", "LIST").ConfigureAwait(false);
        foreach (string line in feeds.Items.Select(Describe).DefaultIfEmpty("There are no feeds."))
        {
            session.Say(line);
        }
    }

    private static string Describe(RespValue feed)
    {
        List<string> ListOf(string name) => [.. feed.Items.Chunk(2).First(pair => pair[0].Text == name)[1].Items.Select(item => item.Text)];

        string events = ListOf("events") is { Count: > 0 } names ? $"the events {string.Join(", ", names)}" : "all changes";
        string keys = ListOf("prefixes") is { Count: > 0 } prefixes ? $"keys that begin with '{string.Join("' or '", prefixes)}'" : "all keys";
        string database = feed.Field("db") == "0" ? "" : $" in database {feed.Field("db")}";
        string values = feed.Field("values") == "0" ? "" : $", with values of up to {feed.Field("values")} bytes";
        string hint = ListOf("prefixes").Exists(prefix => prefix.EndsWith('*')) ? " A prefix is no pattern: its * matches only a * in the key." : "";
        return $"'{feed.Field("stream")}' gets {events} of {keys}{database}{values}. Its greatest length is {feed.Field("maxlen")}.{hint}";
    }

    /// <summary>FEED REMOVE itself accepts any name, so that it can be repeated after a failover.</summary>
    private async Task RequireFeedAsync(CommandResult result, AdminSession session, HostPort server)
    {
        RespValue feeds = await session.CallAsync(server, "FEED", "LIST").ConfigureAwait(false);
        if (!feeds.Items.Any(feed => feed.Field("stream") == ReadStream(result)))
        {
            throw new AdminException($"There is no feed '{ReadStream(result)}'. akkakv feed list shows the feeds.");
        }
    }

    private string? ReadStream(CommandResult result) => result.GetResult(_stream)?.Tokens is [var token, ..] ? token.Value : null;

    private string[] ReadRule(CommandResult result) =>
    [
        ReadStream(result)!,
        .. RuleSubcommands.WordsOf(result, _prefixes, "PREFIX"),
        .. RuleSubcommands.WordsOf(result, _database, "DB"),
        .. RuleSubcommands.WordsOf(result, _events, "EVENTS"),
        .. RuleSubcommands.WordsOf(result, _maxLength, "MAXLEN"),
        .. RuleSubcommands.WordsOf(result, _values, "VALUES"),
    ];
}
