using AkkaKv.Definitions.Parameters;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>
/// A random redis.conf and command-line options, generated from a seed: directives in any order and spelling, some repeated. A third of the files may have
/// invalid lines.
/// </summary>
internal sealed class RandomRedisConf
{
    private const int LinesMax = 30;
    private const int OptionsMax = 4;

    /// <summary>
    /// Directives that would reach outside the test's directory and ports, would daemonize the server, or are deliberately refused by AkkaKv.
    /// </summary>
    private static readonly HashSet<string> Excluded =
    [
        "dir", "port", "tls-port", "tls-replication", "tls-cluster", "bind", "daemonize", "syslog-enabled", "cluster-enabled", "replicaof", "aclfile",
        "bind-source-addr",
        // The next three parameters cannot be compared with Redis: maxclients is lowered when the open file limit is low, Debian's Redis refuses activedefrag,
        // and AkkaKv caps proto-max-bulk-len.
        "maxclients", "activedefrag", "proto-max-bulk-len",
    ];

    /// <summary>Directive values beyond <see cref="SampleRedisConfValues.Usual"/>: other spellings, and values that only a few directives accept.</summary>
    private static readonly string[] Special =
    [
        "YES", "No", "1k", "5KB", "2Mb", "1gB", "100b", "64M", "+1", "007", "1.5", "0x10", "\" 5\"", "\"a b\"", "'it\\'s'", "\"\\x41\\n\"", "512", "1024",
        "100%", "5%", "770", "always", "EverySec",
        "volatile-lfu", "noeviction", "LOCAL3", "user", "debug", "verbose", "warning", "optional", "allchannels", "resetchannels", "Ex", "Ag$", "\"\"",
        "hostname", "systemd", "auto", "relative",
        "TLSv1.2", "\"TLSv1.2 TLSv1.3\"", "disabled", "swapdb", "default", "nosave", "\"nosave now\"", "panic", "x.rdb", "redis.sock", "0-1",
        "\"{title} {port}\"", "-2", "-5", "na\u00efve",
    ];

    /// <summary>Sample redis.conf lines that have a multi-word value, or whose directive is not a CONFIG parameter.</summary>
    private static readonly string[] Whole =
    [
        "save 900 1", "save 300 10 60 10000", "save \"\"", "save \"3600 1\"", "SAVE 5 0", "client-output-buffer-limit normal 0 0 0",
        "client-output-buffer-limit replica 256mb 64mb 60",
        "client-output-buffer-limit slave 1gb 1k 5", "client-output-buffer-limit pubsub 32MB 8mb 60 normal 1g 100mb 0",
        "client-output-buffer-limit \"pubsub 1mb 2mb 3\"",
        "latency-tracking-info-percentiles 50 99 99.9", "latency-tracking-info-percentiles 0.001 100", "latency-tracking-info-percentiles \"\"",
        "oom-score-adj-values 0 200 800",
        "oom-score-adj-values -5 0 5", "shutdown-on-sigterm NOSAVE now", "shutdown-on-sigint default", "bind 127.0.0.1 -::1", "bind * -::*", "bind 127.0.0.1",
        "bind-source-addr 127.0.0.1", "replicaof no one", "slaveof NO ONE", "user alice on >secret ~* +@all", "user bob off",
        "user carol on nopass ~app:* &news +get +@read -keys",
        "user dave on #ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad ~* -@all +ping resetchannels",
        "rename-command FLUSHALL \"\"", "rename-command keys KEYS-OF-OURS", "rename-command Debug secret-debug", "lua-replicate-commands yes",
        "list-max-ziplist-entries 512",
        "list-max-ziplist-value 64", "", "   ", "# maxmemory 1mb", "\t# a comment", "include INCLUDED", "include NOTHING*.conf", "replicaof 127.0.0.1 DEAD",
        "slaveof 127.0.0.1 DEAD",
    ];

    /// <summary>Invalid redis.conf lines, each of which makes Redis refuse to start.</summary>
    private static readonly string[] Wrong =
    [
        "maxmemory 100 mb", "maxmemory", "timeout 5 # seconds", "requirepass \"a", "nosuch yes", "save 1", "save a b", "save 0 1", "save 60 -1", "save \"60\"",
        "client-output-buffer-limit normal 1",
        "client-output-buffer-limit master 0 0 0", "client-output-buffer-limit normal a 0 0", "oom-score-adj-values 1 2", "oom-score-adj-values 0 0 5000",
        "latency-tracking-info-percentiles 101",
        "latency-tracking-info-percentiles a", "replicaof 127.0.0.1", "replicaof 127.0.0.1 x", "replicaof 127.0.0.1 70000", "user",
        "user eve on >a\nuser eve on >b", "user eve nonsense", "user eve +nosuch", "user eve ~a allkeys ~b",
        "rename-command NOSUCH x", "rename-command GET", "rename-command GET SET", "sentinel monitor m 127.0.0.1 1 1", "include nowhere.conf", "include a b",
        "a.b 1", "a.b", "notify-keyspace-events KEy",
        "unixsocketperm 888", "dbfilename a/b", "appendfilename \"\"", "appenddirname a/b", "proc-title-template {nosuch}", "port 65536", "tls-port x",
        "'hz' '10", "\"\"", "bind", "dir", "dir nowhere", "daemonize maybe",
    ];

    private static readonly ConfigParameter[] Parameters = [.. Redis70Parameters.All.Where(parameter => !Excluded.Contains(parameter.Name))];

    private readonly Random _random;
    private readonly bool _mayBeWrong;

    /// <summary>Generates a random configuration file and its command-line options.</summary>
    /// <param name="seed">The seed of the random generator.</param>
    /// <param name="included">The path of a file that the generated configuration may include.</param>
    /// <param name="deadPort">An unused loopback port, for master addresses.</param>
    public RandomRedisConf(int seed, string included, int deadPort)
    {
        _random = new Random(seed);
        _mayBeWrong = _random.Next(3) == 0;
        HasUsersFile = _random.Next(8) == 0;
        Lines = [.. Enumerable.Range(0, _random.Next(1, LinesMax))
            .Select(_ => Line().Replace("INCLUDED", included, StringComparison.Ordinal).Replace("DEAD", $"{deadPort}", StringComparison.Ordinal))];
        // An ACL user may be declared only once, and not at all if the configuration names an ACL file.
        Lines = [.. Lines.Where(
            (line, at) => !line.StartsWith("user ", StringComparison.Ordinal) || _mayBeWrong || (!HasUsersFile && Array.IndexOf(Lines, line) == at))];
        Options = [.. Enumerable.Range(0, _random.Next(OptionsMax)).SelectMany(_ => Option())];
    }

    /// <summary>Whether the ACL users are kept in a separate ACL file.</summary>
    public bool HasUsersFile { get; }

    /// <summary>Whether the generated configuration includes another file.</summary>
    public bool Includes => Array.Exists(Lines, line => line.StartsWith("include ", StringComparison.Ordinal));

    /// <summary>The lines of the generated redis.conf.</summary>
    public string[] Lines { get; }

    /// <summary>The command-line options after the file name.</summary>
    public string[] Options { get; }

    private string Line() => _random.Next(20) switch
    {
        0 when _mayBeWrong => Pick(Wrong),
        < 5 => Pick(Whole),
        _ => string.Concat(Pick("", "", "", " ", "\t"), Name(out ConfigParameter parameter), Pick(" ", " ", " ", "  ", "\t"), Spelled(Value(parameter)),
            Pick("", "", "", " ", "\r")),
    };

    private IEnumerable<string> Option()
    {
        string name = Name(out ConfigParameter parameter);
        string value = Value(parameter);
        string bare = value.Trim('"');
        return _random.Next(6) switch
        {
            0 => [$"--{name} {value}"],
            1 => ["--save", "900", "1"],
            2 => [Pick("--save", "--SAVE")],
            _ when value.Contains('\\') || value[0] == '\'' => [$"--{name} {value}"],
            _ => [$"--{name}", bare],
        };
    }

    /// <summary>Picks a random parameter, and returns one of its names in random letter case.</summary>
    private string Name(out ConfigParameter parameter)
    {
        parameter = Pick(Parameters);
        string name = parameter.Alias is not null && Redis70Parameters.Has(parameter.Alias) && _random.Next(2) == 0 ? parameter.Alias : parameter.Name;
        return _random.Next(8) switch
        {
            0 => name.ToUpperInvariant(),
            1 => char.ToUpperInvariant(name[0]) + name[1..],
            _ => name,
        };
    }

    private string Value(ConfigParameter parameter)
    {
        string[] all = [.. SampleRedisConfValues.Usual, .. Special];
        string[] fitting = _mayBeWrong && _random.Next(10) == 0 ? all : [.. all.Where(value => Takes(parameter, value))];
        return fitting.Length == 0 ? parameter.Show(new ServerSettings()) is { Length: > 0 } usual ? usual : "\"\"" : Pick(fitting);
    }

    /// <summary>
    /// Whether AkkaKv accepts a value for a parameter. Giving such values to Redis tests that AkkaKv accepts nothing that Redis rejects; the deliberately
    /// invalid lines test the reverse.
    /// </summary>
    private static bool Takes(ConfigParameter parameter, string value)
    {
        string text = value is ['"', .. var inner, '"'] ? inner : value;
        return (value.Contains(' ') ? parameter.Is(SettingTraits.SeveralWords) || value[0] == '"' : true)
            && (parameter.Is(SettingTraits.OneValue) ? parameter.Check(text) : parameter.Change(new ServerSettings(), text)) is null;
    }

    /// <summary>Randomly quotes or escapes a value that needs no quotes.</summary>
    private string Spelled(string value) => value.AsSpan().IndexOfAny("\"' \\") >= 0 ? value : _random.Next(6) switch
    {
        0 => $"\"{value}\"",
        1 => $"'{value}'",
        2 when char.IsAscii(value[0]) => $"\"\\x{(int)value[0]:x2}{value[1..]}\"",
        _ => value,
    };

    private T Pick<T>(params T[] from) => from[_random.Next(from.Length)];
}
