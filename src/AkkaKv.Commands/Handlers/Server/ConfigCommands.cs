using System.Text;
using AkkaKv.Commands.Handlers.Information;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Ownership;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>The CONFIG subcommands.</summary>
internal sealed class ConfigCommands(
    SlotOwnership ownership, ShardSettings shardSettings, ShardWideUsersAndConfig beforeCatalog, MaxMemoryEnforcer memoryLimit, AtomicConfigSetApplier applier,
    NonResettableCounterReader counterReader)
{
    public static void Get(CommandContext context)
    {
        var shown = new List<(string Name, string Value)>();
        foreach (ConfigParameter parameter in Candidates(context.Args))
        {
            AddIfMatches(context, parameter.Name, parameter, shown);
            if (parameter.Alias is not null)
            {
                AddIfMatches(context, parameter.Alias, parameter, shown);
            }
        }

        context.Reply.Map(shown.Count);
        foreach ((string name, string value) in shown)
        {
            context.Reply.Bulk(name);
            context.Reply.Bulk(value);
        }
    }

    /// <summary>CONFIG SET is atomic: a failure rolls back the parameters already set.</summary>
    public void Set(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (args.Count % 2 != 0)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        var values = new List<(string Name, string Value)>();
        for (int i = 2; i < args.Count; i += 2)
        {
            values.Add((Encoding.UTF8.GetString(args[i]), Encoding.UTF8.GetString(args[i + 1])));
            if (ShardSettings.Refusal(context.Session, values[^1].Name) is { } refusal)
            {
                context.Reply.Error(refusal);
                return;
            }
        }

        values.RemoveAll(value => beforeCatalog.Labels.KeepsPassword(context.Session, ConfiguredPasswords.SubjectOf(ConfigTable.Find(value.Name))));
        if (values.Count == 0)
        {
            context.Reply.Ok();
        }
        else if (applier.Apply(values, context.Session) is not { } problem)
        {
            shardSettings.Changed(context.Session, values);
            context.Reply.Ok();
        }
        else if (problem.Reason is null)
        {
            context.Reply.Error($"ERR Unknown option or number of arguments for CONFIG SET - '{AsBytes(problem.Name)}'");
        }
        else
        {
            context.Reply.Error($"ERR CONFIG SET failed (possibly related to argument '{problem.Name}') - {problem.Reason}");
        }
    }

    public void ResetStatistics(CommandContext context)
    {
        context.Statistics.Reset(counterReader.Read());
        context.LazyFree.ResetStatistics();
        memoryLimit.ResetStatistics();
        ownership.Usage.Reset();
        context.Reply.Ok();
    }

    public void Rewrite(CommandContext context)
    {
        if (shardSettings.Save() is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        shardSettings.ForwardSave(context.Session, context.Row);
        context.Reply.Ok();
    }

    /// <summary>Converts text to UTF-8 bytes, because error replies are written with one byte per character.</summary>
    private static string AsBytes(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    /// <summary>The parameters that CONFIG GET may match. A single plain name is looked up.</summary>
    private static IReadOnlyList<ConfigParameter> Candidates(in RequestArguments args) =>
        args.Count > 3 || args[2].ContainsAny("[*?\\"u8) ? ConfigTable.All
        : ConfigTable.Find(Encoding.Latin1.GetString(args[2])) is { } named ? [named]
        : [];

    private static void AddIfMatches(CommandContext context, string name, ConfigParameter parameter, List<(string Name, string Value)> shown)
    {
        Span<byte> bytes = stackalloc byte[name.Length];
        Encoding.ASCII.GetBytes(name, bytes);
        for (int i = 2; i < context.Args.Count; i++)
        {
            bool isPattern = context.Args[i].IndexOfAny("[*?"u8) >= 0;
            if (!(isPattern && parameter.Is(SettingTraits.Hidden)) && GlobPattern.IsMatch(context.Args[i], bytes, ignoreCase: true))
            {
                string value = (parameter == Redis8ParametersWithoutEffect.ClusterDatabases ? Setting.Databases : parameter).Show(context.Settings);

                // As in Redis, CONFIG GET with an exact parameter name, not a pattern, returns the name as the client spelled it.
                shown.Add((isPattern ? name : Encoding.Latin1.GetString(context.Args[i]),
                    parameter.Is(SettingTraits.Secret) && value.Length > 0 ? ConfigParameter.Mask : value));
                return;
            }
        }
    }
}
