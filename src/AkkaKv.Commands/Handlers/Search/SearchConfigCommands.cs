using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.CONFIG, which is CONFIG for the search settings with their older names and values.</summary>
internal sealed class SearchConfigCommands(ShardSettings shardSettings, AtomicConfigSetApplier applier)
{
    public static void Get(CommandContext context) => Show(context, withDescriptions: false);

    public static void Help(CommandContext context) => Show(context, withDescriptions: true);

    /// <summary>The parameter and value of CONFIG SET that an FT.CONFIG SET stands for; empty if its option is unknown.</summary>
    public static List<(string Name, string Value)> Translate(in RequestArguments request)
    {
        string value = Encoding.UTF8.GetString(request[3]);
        return SearchOptionNames.Find(Encoding.Latin1.GetString(request[2])) is not { } parameter ? []
            : [(parameter.Name, value.ToUpperInvariant() switch { "TRUE" => "yes", "FALSE" => "no", "UNLIMITED" => "-1", _ => value })];
    }

    public void Set(CommandContext context)
    {
        List<(string Name, string Value)> values = Translate(context.Args);
        string? error = values is not [var (name, _)] ? "Invalid option"
            : ConfigTable.Find(name)!.Is(SettingTraits.Fixed) ? "Not modifiable at runtime"
            : applier.Apply(values, context.Session) is { } problem ? $"ERR FT.CONFIG SET failed - {problem.Reason}"
            : null;
        if (error is null)
        {
            shardSettings.Changed(context.Session, values);
        }

        context.ReplyOkUnless(error);
    }

    private static void Show(CommandContext context, bool withDescriptions)
    {
        byte[] pattern = context.Args[2].ToArray();
        var shown = SearchOptionNames.All.Where(option => GlobPattern.IsMatch(pattern, Encoding.ASCII.GetBytes(option.Name), ignoreCase: true)).ToList();
        ReplyWriter reply = context.Reply;
        bool hasMaps = reply.RespVersion >= 3;
        if (hasMaps)
        {
            reply.Map(shown.Count);
        }
        else
        {
            reply.Array(shown.Count);
        }

        foreach ((string name, ConfigParameter parameter) in shown)
        {
            reply.Literal(hasMaps ? [] : withDescriptions ? "*5\r\n"u8 : "*2\r\n"u8);
            reply.Bulk(name);
            if (withDescriptions)
            {
                reply.Literal(hasMaps ? "%2\r\n"u8 : []);
                reply.Bulk("Description");
                reply.Bulk($"The parameter {parameter.Name}");
                reply.Bulk("Value");
            }

            WriteValue(reply, parameter, context.Settings);
        }
    }

    private static void WriteValue(ReplyWriter reply, ConfigParameter parameter, ServerSettings settings)
    {
        bool isUnlimited = (parameter == Setting.SearchResultsMax || parameter == Setting.SearchAggregateResultsMax)
            && settings.Get((Setting<long>)parameter) == QuerySettings.Unlimited;
        string value = isUnlimited ? "unlimited" : parameter.Show(settings);
        if (value.Length == 0)
        {
            reply.NullBulk();
        }
        else
        {
            reply.Bulk(value switch { "yes" => "true", "no" => "false", _ => value });
        }
    }
}
