using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>All settings of one node: the typed form of <c>akkakv</c> in HOCON. Values are validated; each has its unit in its type or name.</summary>
public sealed record NodeSettings
{
    /// <summary>The node's roles.</summary>
    public required RoleSet Roles { get; init; }

    /// <summary>The name that identifies this process in the cluster and in the list of voting sentinels; never empty.</summary>
    public required string Name { get; init; }

    /// <summary>The node's availability zone as configured; empty: none.</summary>
    public string Zone => Get(Setting.AvailabilityZone);

    /// <summary>The directory for persistent state, as written in the settings.</summary>
    public required string DataDir { get; init; }

    /// <summary>Whether the node keeps its files directly in <see cref="DataDir"/>, as Redis does in its <c>dir</c>, rather than in a subdirectory.</summary>
    public bool OwnsDataDir { get; init; }

    /// <summary>Whether <see cref="Name"/> was configured. If not, the node's address serves as its name, and may differ at the next start.</summary>
    public bool IsNamed { get; init; }

    /// <summary>
    /// The name of the node's subdirectory in <c>data-dir</c>; see <see cref="StateDirectory"/>. It is normally the node's name, and stays the same if the node
    /// is renamed later.
    /// </summary>
    public string StateFolder { get => field ?? Name; init; }

    /// <summary>This process's own directory in <see cref="DataDir"/>, so that several processes can share one.</summary>
    public string StateDirectory => Path.Combine(DataDir, StateFolder);

    /// <summary>
    /// The directory of the RDB file and the append-only file. A node without a shard has no keys, but a client can still make it save. It uses a separate
    /// directory, so that its next start does not mistake those files for another server's data.
    /// </summary>
    public string DataFileDirectory => IsSpare || AwaitedCluster is not null ? Path.Combine(StateDirectory, "no-shard") : DataHome;

    /// <summary>The directory of the data files of a node that may hold keys. With <see cref="OwnsDataDir"/>, other servers may use it too.</summary>
    public string DataHome => OwnsDataDir ? DataDir : StateDirectory;

    /// <summary>The identity by the configuration alone, without the saved settings, which are found by it.</summary>
    public ServerIdentity Identity { get => field ?? ServerIdentity.Of(this); init; }

    /// <summary>The settings of a data node's RESP port.</summary>
    public required GatewaySettings Gateway { get; init; }

    /// <summary>
    /// The configured values of all entries of the <see cref="Setting"/> table that have a configuration path. CONFIG SET does not change them.
    /// </summary>
    public required SettingValues Values { get; init; }

    /// <summary>The replication settings of a data node.</summary>
    public required ReplicationSettings Replication { get; init; }

    /// <summary>The settings of the sentinel role.</summary>
    public required SentinelSettings Sentinel { get; init; }

    /// <summary>The settings of the router role.</summary>
    public required RouterSettings Router { get; init; }

    /// <summary>The declared shards, the same for all nodes; empty: one master has all keys.</summary>
    public IReadOnlyList<DeclaredShard> Shards { get; init; } = [];

    /// <summary>The settings of automatic sharding; null: the shards are declared, or there are none.</summary>
    public AutoShardSettings? AutoShards { get; init; }

    /// <summary>The node's membership record, if the cluster uses <see cref="AutoShards"/> and was created manually by an operator; otherwise null.</summary>
    public ManualClusterMembership? Membership { get; init; }

    /// <summary>The node's pending cluster membership while it waits for an operator to add it to a cluster; otherwise null.</summary>
    public PendingManualClusterMembership? AwaitedCluster { get; init; }

    /// <summary>Whether the keys are divided among several masters.</summary>
    public bool HasShards => Shards.Count > 0 || AutoShards is not null || AwaitedCluster is not null;

    /// <summary>Whether masters learn placement rules.</summary>
    /// <remarks>Only machines keep applications from their data nodes. Elsewhere a cluster client may compute slots, and it knows no rules.</remarks>
    public bool LearnsPlacement => Cluster.HasRoster && Sentinel is { SplitsOnNeed: true, Balances: true };

    /// <summary>Whether this is a data node without a shard assignment, and therefore without data.</summary>
    public bool IsSpare { get; init; }

    /// <summary>The settings for joining the cluster of AkkaKv processes.</summary>
    public required ClusterSettings Cluster { get; init; }

    /// <summary>The TLS certificates for all of the node's ports and outgoing connections.</summary>
    public TlsSettings Tls { get; init; } = new();

    /// <summary>The files that secrets come from.</summary>
    public IReadOnlyList<SecretFile> SecretFiles { get; init; } = [];

    /// <summary>Whether <c>max-memory</c> was given as a percentage. <see cref="Values"/> has it in bytes.</summary>
    public bool IsMaxMemoryRelative { get; init; }

    /// <summary>The memory that the roles of a machine of <c>akkakv start</c> share. Other nodes have no such limit.</summary>
    public MemoryBudget MemoryBudget { get; init; } = new();

    /// <summary>The settings of the HTTP port for operators.</summary>
    public HttpSettings Http { get; init; } = new();

    /// <summary>The logging settings.</summary>
    public required LogSettings Log { get; init; }

    /// <summary>The names and configured values of the Redis parameters that have no dedicated AkkaKv setting.</summary>
    public IReadOnlyList<(string Name, string Value)> Parameters { get; init; } = [];

    /// <summary>
    /// The path of the redis.conf that this node was started with. Empty if the node was started as redis-server without a file; null if it uses an AkkaKv
    /// configuration.
    /// </summary>
    public string? ConfigFile { get; init; }

    /// <summary>The values of Redis parameters that have no effect in AkkaKv. They are kept only so that CONFIG GET can show them.</summary>
    public IReadOnlyList<(string Name, string Value)> Shown { get; init; } = [];

    /// <summary>The fingerprint (<see cref="ConfigRewriteFile.FingerprintOf"/>) of each value that the configuration itself declares, by path.</summary>
    public IReadOnlyDictionary<string, string> Declared { get; init; } = new Dictionary<string, string>();

    /// <summary>The users that the configuration itself declares, without those saved by CONFIG REWRITE.</summary>
    public string DeclaredUserLines { get; init; } = "";

    /// <summary>The paths at which an earlier CONFIG REWRITE overrides the configuration.</summary>
    public IReadOnlySet<string> Rewritten { get; init; } = new HashSet<string>();

    /// <summary>Whether a secret of these settings comes from a file.</summary>
    public bool IsFromFile(RotatingSecret secret) => SecretFiles.Any(file => file.Secret == secret);

    /// <summary>The file from which the secret setting with the given path is read; null if it is not read from a file.</summary>
    public SecretFile? SecretFileOf(string? path) => SecretFiles.FirstOrDefault(file => file.Setting == path);

    /// <summary>The fingerprint of a setting's value as the configuration declares it, ignoring what CONFIG REWRITE has saved.</summary>
    public string FingerprintOfDeclared(string path) => Declared.GetValueOrDefault(path, ConfigRewriteFile.FingerprintOf(null));

    /// <summary>Returns the paths of all settings that the configuration declares within the given section.</summary>
    public IEnumerable<string> DeclaredPaths(string section) => Declared.Keys.Where(path => path.StartsWith(section + ".", StringComparison.Ordinal));

    /// <summary>Whether this process uses TLS on any listening port or outgoing connection.</summary>
    public bool UsesTls => TlsPort is not null || TlsLink is not null || Tls.HasApplicationCertificate;

    /// <summary>Returns a setting's configured value from <see cref="Values"/>.</summary>
    public T Get<T>(Setting<T> setting)
        where T : notnull => Values.Get(setting);

    /// <summary>True when this process has the role.</summary>
    public bool Has(RoleSet role) => (Roles & role) != 0;

    /// <summary>Whether the voting sentinels are discovered rather than configured: every sentinel that watches the same master votes, as in Redis.</summary>
    public bool FindsVoters => Sentinel.Voters is ["*"];

    /// <summary>
    /// Returns a copy of these settings with the shard that automatic sharding (<see cref="AutoShards"/>) has assigned. Null makes the node a spare, which has
    /// no shard.
    /// </summary>
    public NodeSettings WithShard(DeclaredShard? assigned)
    {
        if (assigned is not null)
        {
            return this with { IsSpare = false, Replication = Replication.ForShard(assigned, new HostPort(Gateway.ReachableHost, Gateway.ReachablePort)) };
        }

        return WithoutData() with { IsSpare = true };
    }

    /// <summary>Turns a machine's settings, before <see cref="WithShard"/>, into those of a further shard copy in its process.</summary>
    public NodeSettings ForCopy(int copy) => this with
    {
        Roles = RoleSet.Data,
        StateFolder = CopyDirectories.PathOf(StateFolder, copy),
        OwnsDataDir = false,
        Gateway = Gateway.ForCopy(copy),
        Cluster = Cluster with { IsFounder = false },
    };

    /// <summary>Returns a copy of the node settings for a data node that waits to be added to a cluster.</summary>
    public NodeSettings Awaiting(PendingManualClusterMembership cluster) => WithoutData() with { AwaitedCluster = cluster };

    /// <summary>
    /// Returns a copy of the node settings for a node without a shard, which has no data to persist and gets no write lease from the sentinels.
    /// </summary>
    private NodeSettings WithoutData() => this with
    {
        Replication = Replication with { MasterName = "", RoleWait = TimeSpan.Zero, Fencing = false },
        Values = Values.With(Setting.AppendOnly, false).With(Setting.Save, ""),
    };

    /// <summary>
    /// Reads the settings from flat entries under <c>akkakv.</c>. Every rule is checked for every section, also for roles that this process
    /// does not have. The result may be used only if <paramref name="problems"/> is empty.
    /// </summary>
    public static NodeSettings Read(IReadOnlyDictionary<string, SettingEntry> entries, IDisk disk, out IReadOnlyList<SettingsProblem> problems)
    {
        var reader = new SettingsReader(entries, disk);
        NodeSettings settings = Read(reader);
        foreach (string path in reader.Unknown)
        {
            reader.Report(path, "is not a setting" + Suggestion(path, reader.Asked));
        }

        problems = reader.Problems;
        return settings;
    }

    private static NodeSettings Read(SettingsReader reader)
    {
        RoleSet roles = ReadRoles(reader);
        string name = reader.Text("akkakv.name");
        if (!name.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_') || name is "." or "..")
        {
            reader.Report("akkakv.name", $"expected letters, digits, . - and _, found '{name}'");
        }
        else if (OperatingSystem.IsWindows() && name.Length > 0 && !WindowsNames.IsAllowed(name))
        {
            reader.Report("akkakv.name", $"expected a name that Windows allows for a directory, found '{name}'");
        }

        var settings = new NodeSettings
        {
            Roles = roles,
            Name = name,
            DataDir = reader.RequiredText("akkakv.data-dir", "a directory"),
            OwnsDataDir = reader.Switch("akkakv.own-data-dir"),
            Gateway = GatewaySettings.Read(reader),
            Replication = ReplicationSettings.Read(reader),
            Sentinel = SentinelSettings.Read(reader),
            Router = RouterSettings.Read(reader),
            Cluster = ClusterSettings.Read(reader),
            Tls = TlsSettingsReader.Read(reader),
            Http = HttpSettings.Read(reader),
            Log = LogSettings.Read(reader),
            Values = reader.ReadAllRows(),
            Parameters = RedisParameters.Read(reader),
            SecretFiles = reader.Secrets.Files,
            IsMaxMemoryRelative = SettingValueSyntax.TryPercentage(reader.ListText(Setting.MaxMemory.Path!), out _),
        };
        settings = settings with
        {
            Name = name.Length > 0 ? name : DefaultName(settings),
            IsNamed = name.Length > 0,
            MemoryBudget = new(settings.Cluster.HasRoster ? ContainerMemory.ReadUnthrottledBytes(reader.Disk) : long.MaxValue),
            Gateway = settings.Gateway with { AnnouncesTlsPort = settings.Get(Setting.TlsReplication) },
            Router = (settings.Has(RoleSet.Gateway) && settings.Tls.HasApplicationCertificate ? settings.Router.WithTlsPort(reader) : settings.Router)
                .AdvertisedIn(settings.Cluster),
        };
        settings = AutoShardSettings.Read(reader) is { } found
            ? found.Apply(settings, reader)
            : DeclaredShard.Apply(DeclaredShard.Read(reader), settings, reader);
        CheckCombinations(settings, reader);
        return settings;
    }

    private static RoleSet ReadRoles(SettingsReader reader)
    {
        const string Path = "akkakv.roles";
        var roles = RoleSet.None;
        IReadOnlyList<string> words = reader.List(Path);
        foreach (string word in words)
        {
            RoleSet role = word switch
            {
                "data" => RoleSet.Data,
                "sentinel" => RoleSet.Sentinel,
                "router" or "gateway" => RoleSet.Gateway,
                _ => RoleSet.None,
            };
            if (role == RoleSet.None)
            {
                reader.Report(Path, $"expected a list of data, sentinel and router, found '{word}'");
            }

            roles |= role;
        }
        if (words.Count == 0 && reader.Problems.Count == 0)
        {
            reader.Report(Path, "expected at least one of data, sentinel and router");
        }

        return roles;
    }

    private static string DefaultName(NodeSettings settings)
    {
        (string host, int port) = settings.Has(RoleSet.Data) ? (settings.Gateway.ReachableHost, PortOf(settings.Gateway.Port, settings.Gateway.TlsPort))
            : settings.Has(RoleSet.Sentinel) ? (settings.Sentinel.ReachableHost, PortOf(settings.Sentinel.Port, settings.Sentinel.TlsPort))
            : (settings.Router.ReachableHost, PortOf(settings.Router.Port, settings.Router.TlsPort));
        return $"{host.Replace(':', '_')}-{port}";
    }

    private static int PortOf(int plain, int tls) => plain != 0 ? plain : tls;

    private static void CheckCombinations(NodeSettings settings, SettingsReader reader)
    {
        if (reader.Problems.Count > 0)
        {
            return; // a rule over several settings says nothing useful while one of them is wrong
        }

        IReadOnlyList<string> voters = settings.Sentinel.Voters;
        if (settings.FindsVoters && settings.Cluster.Enabled)
        {
            reader.Report(
                "akkakv.sentinel.voters", "expected names, because akkakv.cluster.port is set: only voters that are named can give a master its lease");
        }

        if (settings.Has(RoleSet.Sentinel) && voters.Count > 0 && !settings.FindsVoters && !voters.Contains(settings.Name))
        {
            reader.Report("akkakv.sentinel.voters", $"expected a list that has this process's name '{settings.Name}' in it (akkakv.name)");
        }

        if (voters.Count > 1 && settings.Has(RoleSet.Sentinel) && !settings.Cluster.Enabled)
        {
            reader.Report("akkakv.cluster.port", "expected a port, because akkakv.sentinel.voters names other sentinels to talk to");
        }

        if (settings.Sentinel.Id.Length > 0 && settings.Has(RoleSet.Sentinel) && !settings.FindsVoters)
        {
            reader.Report("akkakv.sentinel.id", "expected nothing, because without akkakv.sentinel.voters = [\"*\"] the id follows from akkakv.name");
        }

        foreach (WatchedMasterSettings master in settings.Sentinel.Masters)
        {
            if (master.Quorum > Math.Max(1, voters.Count) && settings.Has(RoleSet.Sentinel) && !settings.FindsVoters)
            {
                reader.Report($"{SettingPath.Join("akkakv.sentinel.masters", master.Name)}.quorum",
                    $"expected at most {Math.Max(1, voters.Count)}, the number of akkakv.sentinel.voters, found {master.Quorum}");
            }
        }
        if (settings.Has(RoleSet.Gateway) && settings.Router.Sentinels.Count == 0 && !settings.Cluster.HasRoster)
        {
            reader.Report("akkakv.router.sentinels", "expected at least one host:port, because this process has the role router");
        }

        if (settings is { Cluster.Enabled: true, Gateway.HasTcpPort: false } && settings.Has(RoleSet.Data))
        {
            reader.Report("akkakv.gateway.port", "expected a port, because akkakv.cluster.port is set: the other nodes cannot connect to a Unix socket");
        }

        CheckRoster(settings, reader);
        settings.Replication.Quorum.Check(settings, reader);
        CheckPorts(settings, reader);
        TlsSettingsReader.Check(reader, settings.Tls, settings.TlsPort, settings.TlsLink);
        CheckAnnouncedAddresses(settings, reader);
    }

    private static void CheckRoster(NodeSettings settings, SettingsReader reader)
    {
        var fits = settings is
        {
            Roles: RoleSet.Data | RoleSet.Sentinel | RoleSet.Gateway, AutoShards: not null, Sentinel: { Voters: [], Masters: [] },
            Replication.Quorum: { IsWholeShard: true, NodesMin: 1 },
        };
        if (settings.Cluster.HasRoster && (!fits || settings.Gateway.ReachableHost != settings.Cluster.ReachableHost))
        {
            reader.Report(
                "akkakv.cluster.roster",
                "needs all three roles at one address, shards = [\"*\"], a quorum of [\"*\"] with min-nodes = 1, and no sentinel.voters or masters");
        }
    }

    /// <summary>Other nodes cannot connect to a wildcard address, so a cluster member that listens on one must announce a specific address.</summary>
    private static void CheckAnnouncedAddresses(NodeSettings settings, SettingsReader reader)
    {
        void Check(bool used, string section, string host, string announceHost)
        {
            if (used && settings.Cluster is { Enabled: true, ConfigFile: "" } && announceHost.Length == 0
                && ListenAddress.ParseAll(host) is [{ IsWildcard: true }, ..])
            {
                reader.Report($"{section}.announce-host", $"expected the address that others connect to, because {section}.host is {host}");
            }
        }
        Check(settings.Has(RoleSet.Data), "akkakv.gateway", settings.Gateway.Host, settings.Gateway.AnnounceHost);
        Check(settings.Has(RoleSet.Sentinel), "akkakv.sentinel", settings.Sentinel.Host, settings.Sentinel.AnnounceHost);
        Check(true, "akkakv.cluster", settings.Cluster.Host, settings.Cluster.AnnounceHost);
    }

    private static void CheckPorts(NodeSettings settings, SettingsReader reader)
    {
        var taken = new Dictionary<int, string>();
        void Take(bool used, string path, int port)
        {
            if (used && port != 0 && !taken.TryAdd(port, path))
            {
                reader.Report(path, $"expected another port than {taken[port]}, found {port} in both");
            }
        }
        Take(settings.Has(RoleSet.Data), "akkakv.gateway.port", settings.Gateway.Port);
        Take(settings.Has(RoleSet.Sentinel), "akkakv.sentinel.port", settings.Sentinel.Port);
        Take(settings.Has(RoleSet.Gateway), "akkakv.router.port", settings.Router.Port);
        Take(settings.Has(RoleSet.Data), "akkakv.gateway.tls-port", settings.Gateway.TlsPort);
        Take(settings.Has(RoleSet.Sentinel), "akkakv.sentinel.tls-port", settings.Sentinel.TlsPort);
        Take(settings.Has(RoleSet.Gateway), "akkakv.router.tls-port", settings.Router.TlsPort);
        Take(settings.Cluster.Enabled, "akkakv.cluster.port", settings.Cluster.Port);
        Take(true, "akkakv.http.port", settings.Http.Port);
        Take(true, "akkakv.http.tls-port", settings.Http.TlsPort);
    }

    /// <summary>The path of a setting that opens a TLS port with the process's own certificate; null: there is none.</summary>
    private string? TlsPort => First(
        (Has(RoleSet.Data) && Gateway.TlsPort != 0, "akkakv.gateway.tls-port"),
        (Has(RoleSet.Sentinel) && Sentinel.TlsPort != 0, "akkakv.sentinel.tls-port"),
        (Has(RoleSet.Gateway) && Router.TlsPort != 0 && !Tls.HasApplicationCertificate, "akkakv.router.tls-port"),
        (Http.TlsPort != 0 && !Tls.HasApplicationCertificate, "akkakv.http.tls-port"),
        (Cluster is { Enabled: true, Tls: true }, "akkakv.cluster.tls"));

    /// <summary>The path of a setting that turns on TLS for outgoing links; null: there is none.</summary>
    private string? TlsLink => First(
        (Has(RoleSet.Data) && Get(Setting.TlsReplication), "akkakv.replication.tls"),
        (Has(RoleSet.Sentinel) && Sentinel.TlsLinks, "akkakv.sentinel.tls-links"),
        (Has(RoleSet.Gateway) && Router.TlsLinks, "akkakv.router.tls-links"),
        (Cluster is { Enabled: true, Tls: true }, "akkakv.cluster.tls"));

    private static string? First(params (bool IsUsed, string Path)[] uses) => Array.Find(uses, use => use.IsUsed).Path;

    private static string Suggestion(string path, IEnumerable<string> known)
    {
        if (path.Split('.') is [_, var redisName] && ConfigTable.Find(redisName)?.Path is { } setting)
        {
            return $"; did you mean {setting}?";
        }

        string? nearest = known.MinBy(candidate => Distance(path, candidate));
        return nearest is not null && Distance(path, nearest) <= 4 ? $"; did you mean {nearest}?" : "";
    }

    /// <summary>The Levenshtein edit distance between two strings.</summary>
    private static int Distance(string a, string b)
    {
        int[] row = [.. Enumerable.Range(0, b.Length + 1)];
        for (int i = 1; i <= a.Length; i++)
        {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.Length; j++)
            {
                int replaced = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(replaced, Math.Min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.Length];
    }
}
