using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares AkkaKv's command table with that of a real redis-server.</summary>
public sealed class CommandTableDifferentialTests
{
    /// <summary>Descriptive COMMAND DOCS fields, which we word differently or omit. Clients do not depend on them.</summary>
    private static readonly string[] Words = ["summary", "complexity", "history", "since", "group", "doc_flags", "deprecated_since", "replaced_by", "module",
        "subcommands"];

    /// <summary>The arities that newer options have changed since Redis 7.0.</summary>
    private static readonly Dictionary<string, long> NewerArities = new()
    {
        // Valkey reports arity -4 for CLUSTER MIGRATESLOTS, but it needs at least seven arguments, as AkkaKv does.
        ["cluster|migrateslots"] = -7,
        ["cluster|replicate"] = -3,
        ["command|getkeys"] = -3,
        ["command|getkeysandflags"] = -3,
        ["script|debug"] = -3,
        ["zrank"] = -3,
        ["zrevrank"] = -3,
    };

    /// <summary>The commands that have gained options since Redis 7.0. Their COMMAND DOCS must still list every option keyword that Redis 7.0 lists.</summary>
    private static readonly string[] WithNewerOptions =
    [
        "bgsave", "bitcount", "bitop", "client|kill", "client|list", "cluster|replicate", "cluster|setslot", "geosearch", "geosearchstore", "hscan",
        "script|debug", "set",
        "shutdown", "xadd", "xreadgroup", "xtrim", "zinter", "zinterstore", "zrank", "zrevrank", "zscan", "zunion", "zunionstore",
    ];

    [RequiresProgram("redis-server")]
    public void Every_command_of_redis_server_is_known_by_its_arity_first_key_and_last_key() => CompareArities(ReferenceServer.Redis70);

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void Every_core_command_of_redis_8_is_known_by_its_arity_first_key_and_last_key() => CompareArities(ReferenceServer.Redis88);

    [RequiresProgram(ReferenceServer.ValkeyServer)]
    public void Every_core_command_of_valkey_is_known_by_its_arity_first_key_and_last_key() => CompareArities(ReferenceServer.Valkey);

    [RequiresProgram("redis-server")]
    public void Flags_categories_and_tips_of_all_commands_are_those_of_redis_server() => CompareProperties(ReferenceServer.Redis70);

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void Flags_categories_and_tips_of_all_core_commands_are_those_of_redis_8() => CompareProperties(ReferenceServer.Redis88);

    private static void CompareArities(ReferenceServer peer)
    {
        using TestNode node = new(new ServerSettings { RedisVersion = peer.Version });
        using ReferenceRedisServer redis = new(peer);
        using RawConnection connection = redis.Connect();
        Dictionary<string, RespValue> ours = CoreCommands(node.Do("COMMAND"));
        List<string> wrong = [];
        foreach ((string name, RespValue theirs) in CoreCommands(connection.Ask("COMMAND")))
        {
            // Expect the newer arity where it has changed, because the reference server may be too old to have the added option.
            long arity = NewerArities.GetValueOrDefault(name, theirs[1].Integer);
            if (!ours.TryGetValue(name, out RespValue? own))
            {
                wrong.Add(name + " is unknown");
            }
            else if (own[1].Integer != arity || Enumerable.Range(3, 3).Any(i => theirs[i].Integer != own[i].Integer))
            {
                wrong.Add($"{string.Join(' ', theirs.Items.Take(6))} is {string.Join(' ', own.Items.Take(6))} here");
            }
        }

        AssertNone(wrong);
    }

    private static void CompareProperties(ReferenceServer peer)
    {
        using TestNode node = new(new ServerSettings { RedisVersion = peer.Version });
        using ReferenceRedisServer redis = new(peer);
        using RawConnection connection = redis.Connect();
        Dictionary<string, string> theirs = Properties(connection.Ask("COMMAND"));
        Dictionary<string, string> ours = Properties(node.Do("COMMAND"));
        Assert.True(theirs.Count > 350, $"only {theirs.Count} commands");
        AssertNone(theirs.Where(pair => ours.GetValueOrDefault(pair.Key) != pair.Value)
            .Select(pair => $"{pair.Key}: {pair.Value} is {ours.GetValueOrDefault(pair.Key)} here"));
    }

    [RequiresProgram("redis-server")]
    public void The_arguments_of_all_commands_are_described_as_redis_server_describes_them()
    {
        using TestNode node = new();
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        Dictionary<string, string> theirs = Arguments(connection.Ask("COMMAND", "DOCS"));
        Dictionary<string, string> ours = Arguments(node.Do("COMMAND", "DOCS"));
        Assert.True(theirs.Count > 250, $"only {theirs.Count} commands have arguments");
        AssertNone(theirs
            .Where(pair => ours.TryGetValue(pair.Key, out string? own)
                && (WithNewerOptions.Contains(pair.Key) ? Tokens(pair.Value).Except(Tokens(own)).Any() : own != pair.Value))
            .Select(pair => $"{pair.Key}: {pair.Value} is {ours[pair.Key]} here"));
        Assert.Empty(theirs.Keys.Except(ours.Keys));
    }

    private static void AssertNone(IEnumerable<string> differences)
    {
        string all = string.Join('\n', differences);
        Assert.True(all.Length == 0, all);
    }

    /// <summary>Extracts the option keywords from a COMMAND DOCS argument description. They are its only upper-case words.</summary>
    private static IEnumerable<string> Tokens(string arguments) =>
        arguments.Split([' ', ',', '"', '[', ']']).Where(word => word.Length > 0 && char.IsAsciiLetterUpper(word[0]));

    /// <summary>Indexes a COMMAND reply by the full names of its commands and subcommands. Module commands, also of vector sets, are left out.</summary>
    private static Dictionary<string, RespValue> CoreCommands(RespValue commands) => commands.Items
        .Where(command => command[2].Items.All(flag => flag.Text != "module"))
        .SelectMany(command => (RespValue[])[command, .. command[9].Items])
        .ToDictionary(command => command[0].Text);

    /// <summary>The COMMAND properties of each command and subcommand, in a form that ignores their order.</summary>
    private static Dictionary<string, string> Properties(RespValue commands) =>
        CoreCommands(commands).Values.ToDictionary(
            command => command[0].Text,
            command => string.Join(
                " / ", new[] { 2, 6, 7 }.Select(i => string.Join(' ', command[i].Items.Select(item => item.Text).Order(StringComparer.Ordinal)))));

    /// <summary>Maps each command's full name to the description of its arguments in a COMMAND DOCS reply.</summary>
    private static Dictionary<string, string> Arguments(RespValue docs)
    {
        Dictionary<string, string> found = [];
        Add(docs, found);
        return found;
    }

    private static void Add(RespValue docs, Dictionary<string, string> found)
    {
        for (int i = 0; i < docs.Items.Count; i += 2)
        {
            RespValue facts = docs[i + 1];
            for (int k = 0; k < facts.Items.Count; k += 2)
            {
                string fact = facts[k].Text;
                if (fact == "arguments")
                {
                    found.Add(docs[i].Text, facts[k + 1].ToString());
                }
                else
                {
                    Assert.Contains(fact, Words);
                }

                if (fact == "subcommands")
                {
                    Add(facts[k + 1], found);
                }
            }
        }
    }
}
