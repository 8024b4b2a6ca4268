using AkkaKv.Commands;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>The command table against that of a real redis-server.</summary>
public sealed class CommandTableDifferentialTests
{
    /// <summary>What COMMAND DOCS says in words of our own, or not at all: texts are nobody's interface.</summary>
    private static readonly string[] Words = ["summary", "complexity", "history", "since", "group", "doc_flags", "deprecated_since", "replaced_by", "subcommands"];

    /// <summary>Commands in which an argument that Redis 7.0 requires has become optional.</summary>
    private static readonly string[] Relaxed = ["bitcount", "geosearch", "geosearchstore"];

    /// <summary>Commands whose fixed arity has become a minimum, because they have a newer option.</summary>
    private static readonly string[] Extended = ["zrank", "zrevrank"];

    [RequiresProgram("redis-server")]
    public void Every_command_of_redis_server_is_known_by_its_arity_first_key_and_last_key()
    {
        using TestNode node = new();
        using RealRedis redis = new();
        using RawConnection connection = redis.Connect();
        RespValue listed = connection.Ask("COMMAND", "LIST");
        List<string> wrong = [];
        foreach (RespValue name in listed.Items)
        {
            RespValue theirs = connection.Ask("COMMAND", "INFO", name.Text)[0];
            RespValue ours = node.Do("COMMAND", "INFO", name.Text)[0];
            if (ours.IsNull)
            {
                wrong.Add(name.Text + " is unknown");
            }
            else if (ours[1].Integer != (Extended.Contains(name.Text) ? -theirs[1].Integer : theirs[1].Integer)
                || !theirs.Items.Take(6).Where((_, i) => i is not (1 or 2)).Select(item => item.ToString()).SequenceEqual(
                    ours.Items.Take(6).Where((_, i) => i is not (1 or 2)).Select(item => item.ToString())))
            {
                wrong.Add($"{name.Text}: {string.Join(' ', theirs.Items.Take(6))} is {string.Join(' ', ours.Items.Take(6))} here");
            }
        }

        Assert.Empty(wrong);
    }

    [RequiresProgram("redis-server")]
    public void Flags_categories_and_tips_of_all_commands_are_those_of_redis_server()
    {
        using TestNode node = new();
        using RealRedis redis = new();
        using RawConnection connection = redis.Connect();
        Dictionary<string, string> theirs = Properties(connection.Ask("COMMAND"));
        Dictionary<string, string> ours = Properties(node.Do("COMMAND"));
        Assert.True(theirs.Count > 350, $"only {theirs.Count} commands");
        Assert.Empty(theirs.Where(pair => ours.GetValueOrDefault(pair.Key) != pair.Value).Select(pair => $"{pair.Key}: {pair.Value} is {ours.GetValueOrDefault(pair.Key)} here"));
    }

    [RequiresProgram("redis-server")]
    public void The_arguments_of_all_commands_are_described_as_redis_server_describes_them()
    {
        using TestNode node = new();
        using RealRedis redis = new();
        using RawConnection connection = redis.Connect();
        Dictionary<string, string> theirs = Arguments(connection.Ask("COMMAND", "DOCS"));
        Dictionary<string, string> ours = Arguments(node.Do("COMMAND", "DOCS"));
        Assert.True(theirs.Count > 250, $"only {theirs.Count} commands have arguments");
        Assert.Empty(theirs.Where(pair => !Relaxed.Contains(pair.Key) && ours.TryGetValue(pair.Key, out string? own) && own != pair.Value)
            .Select(pair => $"{pair.Key}: {pair.Value} is {ours[pair.Key]} here"));
        Assert.Empty(theirs.Keys.Except(ours.Keys));
    }

    /// <summary>What COMMAND tells of each command and subcommand as sets without an order.</summary>
    private static Dictionary<string, string> Properties(RespValue commands) =>
        commands.Items.SelectMany(command => (RespValue[])[command, .. command[9].Items]).ToDictionary(
            command => command[0].Text,
            command => string.Join(" / ", new[] { 2, 6, 7 }.Select(i => string.Join(' ', command[i].Items.Select(item => item.Text).Order(StringComparer.Ordinal)))));

    /// <summary>The descriptions of arguments, by the commands' full names.</summary>
    private static Dictionary<string, string> Arguments(RespValue docs)
    {
        Dictionary<string, string> found = [];
        Add(docs, found);
        return found;
    }

    /// <summary>A description as text, without the arguments that are marked as newer than Redis 7.0.</summary>
    private static string WithoutNewer(RespValue value) =>
        value.Kind == RespKind.Array ? $"[{string.Join(", ", value.Items.Where(item => !IsNewer(item)).Select(WithoutNewer))}]" : value.ToString();

    private static bool IsNewer(RespValue argument) => argument.Kind == RespKind.Array
        && argument.Items.Chunk(2).Any(fact => fact is [{ Kind: RespKind.Bulk, Text: "since" }, var since] && PeerSyntax.IsNewer(since.Text, RedisVersion.Redis70));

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
                    found.Add(docs[i].Text, WithoutNewer(facts[k + 1]));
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
