using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Administrators create, change and delete users, settings, function libraries, search indexes and aliases through the routers. After each recovery, all data
/// nodes must be equal, and have each entry's last acknowledged change or one whose outcome is unknown. One entry of each kind is changed by all at once.
/// </summary>
internal sealed class CatalogChecker
{
    private const int Administrators = 3;
    private const int NamesEach = 4;
    private const long ReplyMaxMs = 20_000;
    private const int TriesMax = 60;

    /// <summary>In the million seeds from here, changes are also made in transactions and scripts.</summary>
    private const ulong FirstNestingSeed = RosterWorld.FirstSeed + 70_000_000;

    private const string Absent = "absent", Shared = "shared", AliasSuffix = "-alias", SharedSetting = "acllog-max-len";

    private static readonly string[] OwnSettings = ["slowlog-max-len", "commandlog-large-reply-max-len", "commandlog-large-request-max-len"];

    private readonly ClusterSimulation _world;
    private readonly SimulationRandom _random;
    private readonly SortedDictionary<CatalogKey, List<Change>> _changes = [];
    private readonly bool _nestsChanges;
    private bool _isPaused;
    private int _running;
    private int _number = 1_000;

    private CatalogChecker(ClusterSimulation world, SimulationRandom random, bool nestsChanges) =>
        (_world, _random, _nestsChanges) = (world, random, nestsChanges);

    /// <summary>Chooses whether a world has administrators. A backup's checks need users and functions that stay as they are.</summary>
    public static CatalogChecker? Draw(ulong seed, ClusterSimulation world, bool hasBackupTool) =>
        new SimulationRandom(seed ^ 0xCA7A106) is var random && random.Chance(0.6) && !hasBackupTool && !world.Options.AreVotersDiscovered
            ? new CatalogChecker(world, random, nestsChanges: seed is >= FirstNestingSeed and < FirstNestingSeed + 1_000_000)
            : null;

    /// <summary>Starts the administrators, whose first changes may have to wait for the catalog.</summary>
    public void Start()
    {
        for (var administrator = 0; administrator < Administrators; administrator++)
        {
            Next(administrator);
        }

        var level = $"{FeatureLevels.Supported}";
        if (!_world.RunUntil(() => _world.DataHosts.All(node => _world.Monitoring.InfoOf(node)?["feature_level"] == level), 30_000))
        {
            throw new InvariantViolation("catalog", "a healthy cluster does not reach the highest feature level");
        }
    }

    /// <summary>Lets the running changes end, and compares the nodes.</summary>
    public void Check()
    {
        _isPaused = true;
        _world.RunUntil(() => _running == 0, 2 * ReplyMaxMs);
        string? problem = null;
        for (var tries = 0; tries < TriesMax && (problem = FindProblem()) is not null; tries++)
        {
            _world.Run(500);
        }

        _isPaused = problem is null ? false : throw new InvariantViolation("catalog", problem);
    }

    /// <summary>Ends the changes, so that replicas can be compared with their masters.</summary>
    public void Stop() => _isPaused = true;

    private static string Library(string name, string value) => $"#!lua name={name}\nredis.register_function('{name}_{value}', function() return 1 end)";

    private void Next(int administrator) => _world.Queue.AfterMs(_random.Pick(1, 50, 400, 1_500), () =>
    {
        if (_isPaused)
        {
            Next(administrator);
            return;
        }

        var (key, value, command) = DrawChange(administrator);
        var change = new Change(value, _world.Queue.NowUs);
        if (key is { } entry)
        {
            (_changes[entry] = _changes.GetValueOrDefault(entry) ?? []).Add(change);
        }

        var link = _world.Cli.Connect(_random.Pick([.. _world.Hosts.Where(host => host.HasRouter)]), SimulatedClusterTopology.RouterPort);
        _running++;
        Call(link, command, reply =>
        {
            link.Close();
            _running--;
            change.AcknowledgedUs = reply is { IsError: false } ? _world.Queue.NowUs : long.MaxValue;
            change.WasRefused = reply is { IsError: true } && !reply.Text.StartsWith("UNKNOWNOUTCOME", StringComparison.Ordinal);
            _world.Trace.Note("administrator", $"{key} = {value}: {reply?.ToString() ?? "no answer"}");
            _world.Count(reply is { IsError: false } ? "acknowledged changes of the catalog" : "failed changes of the catalog");
            Next(administrator);
        });
    });

    /// <summary>Sends a change alone, in a script, or in a transaction with a write that finds no key. Gives the reply to the change.</summary>
    private void Call(SimulatedRespClient link, string[] command, Action<RespValue?> done)
    {
        if (!_nestsChanges || command[1] == "REWRITE" || _random.Chance(0.3))
        {
            link.Call(command, ReplyMaxMs, done);
        }
        else if (command[0].StartsWith("FT.", StringComparison.Ordinal) && _random.Chance(0.5))
        {
            link.Call(["EVAL", "return redis.call(unpack(ARGV))", "0", .. command], ReplyMaxMs, done);
        }
        else
        {
            link.Send([["MULTI"], ["DEL", "none:"], command, ["EXEC"]], ReplyMaxMs, (replies, _) =>
            {
                _world.Count(replies[3] is { Items.Count: 2 } ? "transactions that change the catalog" : "failed transactions for the catalog");
                done(replies[0] is { IsError: true } ? replies[2] : replies[3] is { Items: [_, var reply] } ? reply : replies[3]);
            });
        }
    }

    private (CatalogKey? Key, string Value, string[] Command) DrawChange(int administrator)
    {
        var (value, isShared, deletes) = ($"{_number++}", _random.Chance(0.3), _random.Chance(0.3));
        var name = isShared ? Shared : $"admin{administrator}n{_random.Between(1, NamesEach)}";
        var setting = isShared ? SharedSetting : OwnSettings[administrator];

        // Without shards, libraries and indexes are the master's data, and only a quorum protects them.
        return _random.Between(0, _world.Options.HasShards ? 14 : 6) switch
        {
            0 => (null, "saved", ["CONFIG", "REWRITE"]),
            1 or 2 => (new(CatalogKind.Setting, setting), value, ["CONFIG", "SET", setting, value]),
            <= 6 when deletes => (new(CatalogKind.User, name), Absent, ["ACL", "DELUSER", name]),
            <= 6 => (new(CatalogKind.User, name), value, ["ACL", "SETUSER", name, "reset", "on", $">{value}", $"~{value}", "+@read", "-keys"]),
            > 9 => DrawIndexChange(isShared ? Shared : $"admin{administrator}", value, deletes),
            _ when deletes => (new(CatalogKind.Library, name), Absent, ["FUNCTION", "DELETE", name]),
            _ => (new(CatalogKind.Library, name), value, ["FUNCTION", "LOAD", "REPLACE", Library(name, value)]),
        };
    }

    /// <summary>The value of an index is the name of its last field. That of an alias is its index, one of two that are never dropped.</summary>
    private (CatalogKey? Key, string Value, string[] Command) DrawIndexChange(string name, string value, bool deletes)
    {
        var (index, alias, target) = (new CatalogKey(CatalogKind.Index, name), new CatalogKey(CatalogKind.Index, name + AliasSuffix), _random.Pick("a", "b"));
        return _random.Between(0, 6) switch
        {
            0 => (null, "created", ["FT._CREATEIFNX", target, "PREFIX", "1", "none:", "SCHEMA", "f", "TAG"]),
            1 or 2 when deletes => (alias, Absent, ["FT.ALIASDEL", alias.Name]),
            1 or 2 => (alias, target, ["FT.ALIASUPDATE", alias.Name, target]),
            _ when deletes => (index, Absent, _random.Chance(0.5) ? ["FT.DROPINDEX", name] : ["FT.DROPINDEX", name, "DD"]),
            3 or 4 => (index, value, ["FT.CREATE", name, "PREFIX", "1", "none:", "SCHEMA", value, "TAG"]),
            _ => (index, value, ["FT.ALTER", name, "SCHEMA", "ADD", value, "TAG"]),
        };
    }

    private string? FindProblem()
    {
        var nodes = new ConvergenceChecker(_world);
        var (users, libraries) = (nodes.AskAll("ACL", "LIST"), nodes.AskAll("FUNCTION", "LIST"));
        var settings = nodes.AskAll(["CONFIG", "GET", SharedSetting, .. OwnSettings]);
        foreach (var (key, changes) in _changes)
        {
            // A node without a shard has no functions or indexes. A change that was sent before an acknowledged one was answered may have come after it.
            var replies = key.Kind switch
            {
                CatalogKind.Setting => settings,
                CatalogKind.User => users,
                CatalogKind.Library => libraries,
                _ => nodes.AskAll("FT.INFO", key.Name),
            };
            var values = users.Keys.Where(node => !key.IsWrittenByMasters || !_world.Monitoring.IsSpare(node))
                .ToDictionary(node => node, node => Read(key, replies.GetValueOrDefault(node)));
            var lastSentUs = changes.Where(change => change.AcknowledgedUs != long.MaxValue).Select(change => (long?)change.SentUs).Max();
            var possible = changes.Where(change => !change.WasRefused && !(change.AcknowledgedUs < lastSentUs)).Select(change => change.Value).ToList();
            var found = values.Values.Distinct().ToList();
            var isInitial = lastSentUs is null && (found is [Absent] || !changes.Exists(change => found.Contains(change.Value)));
            if (found.Count > 1 || (found is [var value] && !possible.Contains(value) && !isInitial))
            {
                return $"{key} should be one of [{string.Join(' ', possible)}] everywhere, but is "
                    + string.Join(", ", values.Select(at => $"{at.Value} at {at.Key}"));
            }
        }

        return null;
    }

    private static string Read(CatalogKey key, RespValue? reply)
    {
        switch (key.Kind)
        {
            case CatalogKind.Setting when reply is { IsError: false }:
                return reply.Items.SkipWhile(item => item.Text != key.Name).ElementAt(1).Text;
            case CatalogKind.User when reply is { IsError: false }:
                var words = reply.Items.Select(line => line.Text.Split(' ')).FirstOrDefault(line => line[1] == key.Name);
                var value = words?.Single(word => word.StartsWith('~'))[1..] ?? Absent;
                var hash = Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(System.Text.Encoding.ASCII.GetBytes(value)));
                return words is null || words.Where(word => word.StartsWith('#')).SequenceEqual([$"#{hash}"]) ? value : $"{value} with another password";
            case CatalogKind.Library when reply is { IsError: false }:
                return reply.Items.FirstOrDefault(library => library[1].Text == key.Name)?[5][0][1].Text[(key.Name.Length + 1)..] ?? Absent;
            case CatalogKind.Index when reply is { IsError: false }:
                return key.Name.EndsWith(AliasSuffix, StringComparison.Ordinal) ? reply[1].Text
                    : reply.Items.SkipWhile(item => item.Items.Count > 0 || item.Text != "attributes").ElementAt(1).Items[^1][1].Text;
            case CatalogKind.Index when reply is { Text: "Unknown index name" }:
                return Absent;
            default:
                return "unreadable";
        }
    }

    private sealed record Change(string Value, long SentUs)
    {
        public long AcknowledgedUs { get; set; } = long.MaxValue;

        public bool WasRefused { get; set; }
    }
}
