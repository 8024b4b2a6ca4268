using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>The settings of a sentinel: <c>akkakv.sentinel</c>.</summary>
public sealed record SentinelSettings
{
    /// <summary>Addresses to listen on, as <see cref="ListenAddress.ParseAll"/> reads them.</summary>
    public required string Host { get; init; }

    /// <summary>
    /// The sentinel's non-TLS port. If it is 0, the operating system chooses a port, unless <see cref="TlsPort"/> is set, in which case only the TLS port is
    /// opened.
    /// </summary>
    public required int Port { get; init; }

    /// <summary>Port to listen on with TLS; 0: none.</summary>
    public int TlsPort { get; init; }

    /// <summary>Whether the links to watched instances use TLS, and the <see cref="TlsPort"/> is announced.</summary>
    public bool TlsLinks { get; init; }

    /// <summary>The host announced to other nodes and clients; empty: the first of <see cref="Host"/>.</summary>
    public required string AnnounceHost { get; init; }

    /// <summary>The port announced to other nodes and clients; 0: <see cref="Port"/>.</summary>
    public required int AnnouncePort { get; init; }

    /// <summary>The host at which other nodes and clients reach the sentinel.</summary>
    public string ReachableHost => AnnounceHost.Length > 0 ? AnnounceHost : ListenAddress.FirstHost(Host);

    /// <summary>The port at which other nodes and clients reach the sentinel; 0 while the system's choice is not known.</summary>
    public int ReachablePort => AnnouncePort != 0 ? AnnouncePort : TlsPort != 0 && (TlsLinks || Port == 0) ? TlsPort : Port;

    /// <summary>The password with which the sentinel's clients must authenticate; empty: none.</summary>
    public required RotatingSecret Password { get; init; }

    /// <summary>The sentinel's additional ACL users, as lines of the form <c>user NAME rules</c>. Each character of the string stands for one byte.</summary>
    public string UserLines { get; init; } = "";

    /// <summary>The passwords of users that have a <c>password-file</c>, by name. They are not in <see cref="UserLines"/>.</summary>
    public required IReadOnlyDictionary<string, RotatingSecret> UserPasswords { get; init; }

    /// <summary>
    /// The user with which this sentinel logs in to Redis Sentinels that vote with it. If no password is set for that login, <see cref="Password"/> is tried.
    /// </summary>
    public required string PeerUser { get; init; }

    /// <summary>The password with which this sentinel logs in to Redis Sentinels as <see cref="PeerUser"/>.</summary>
    public required RotatingSecret PeerPassword { get; init; }

    /// <summary>Whether slots move automatically to even out the shards' load.</summary>
    public bool Balances { get; init; } = true;

    /// <summary>The shards that balancing neither takes slots from nor gives slots to.</summary>
    public IReadOnlyList<string> BalanceExcept { get; init; } = [];

    /// <summary>With <see cref="AutoShardSettings"/>: whether spares form a further shard only when the cluster needs one.</summary>
    public bool SplitsOnNeed { get; init; }

    /// <summary>With <see cref="AutoShardSettings"/>: how long a data node may be down before another one replaces it.</summary>
    public TimeSpan ReplaceAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Whether SENTINEL MONITOR accepts host names. Clients get the resolved addresses.</summary>
    public required bool ResolveHostnames { get; init; }

    /// <summary>Whether clients get host names instead of resolved addresses.</summary>
    public required bool AnnounceHostnames { get; init; }

    /// <summary>Whether clients are forbidden to change the paths of the sentinel's notification and reconfiguration scripts.</summary>
    public required bool DenyScriptsReconfig { get; init; }

    /// <summary>
    /// The names of all sentinels that may vote, including this one, and the ids of voting Redis Sentinels. Empty: this one alone, or, without a cluster, every
    /// sentinel that watches the same master.
    /// </summary>
    public required IReadOnlyList<string> Voters { get; init; }

    /// <summary>
    /// The id that this sentinel takes at its very first start, unless ids are derived from the sentinels' names. If empty, a random id is used.
    /// </summary>
    public string Id { get; init; } = "";

    /// <summary>The sentinel's current epoch at its very first start, when it has no saved state yet.</summary>
    public int CurrentEpoch { get; init; }

    /// <summary>Whether the sentinel records, at its very first start, that the cluster is waiting to be restored from a backup.</summary>
    public bool AwaitsRestore { get; init; }

    /// <summary>Whether the sentinel keeps the cluster's feature level from rising, so that an upgrade can be rolled back.</summary>
    public bool HoldsFeatureLevel { get; init; }

    /// <summary>The masters to watch from the start.</summary>
    public required IReadOnlyList<WatchedMasterSettings> Masters { get; init; }

    /// <summary>The default settings for a master that SENTINEL MONITOR adds; host and name are empty.</summary>
    public required WatchedMasterSettings MasterDefaults { get; init; }

    internal static SentinelSettings Read(SettingsReader reader)
    {
        const string At = "akkakv.sentinel";
        return new SentinelSettings
        {
            Host = reader.Addresses($"{At}.host"),
            Port = reader.Port($"{At}.port", allowZero: true),
            TlsPort = reader.Port($"{At}.tls-port", allowZero: true),
            TlsLinks = reader.Switch($"{At}.tls-links"),
            AnnounceHost = reader.Text($"{At}.announce-host"),
            AnnouncePort = reader.Port($"{At}.announce-port", allowZero: true),
            Password = reader.Secrets.Read($"{At}.password"),
            UserLines = GatewayUsers.ReadDeclared(reader, At, SentinelPortCommandTable.Value),
            UserPasswords = GatewayUsers.ReadPasswords(reader, At),
            PeerUser = reader.Text($"{At}.peer-user"),
            PeerPassword = reader.Secrets.Read($"{At}.peer-password"),
            ResolveHostnames = reader.Switch($"{At}.resolve-hostnames"),
            AnnounceHostnames = reader.Switch($"{At}.announce-hostnames"),
            DenyScriptsReconfig = reader.Switch($"{At}.deny-scripts-reconfig"),
            Balances = reader.Switch($"{At}.balance"),
            BalanceExcept = reader.List($"{At}.balance-except"),
            SplitsOnNeed = reader.Get(Setting.SplitOnNeed),
            ReplaceAfter = reader.Duration($"{At}.replace-after", TimeSpan.Zero, TimeSpan.FromDays(1)),
            Voters = reader.List($"{At}.voters"),
            Id = ReadId(reader, $"{At}.id"),
            AwaitsRestore = reader.Switch($"{At}.awaits-restore"),
            HoldsFeatureLevel = reader.Switch($"{At}.hold-feature-level"),
            CurrentEpoch = reader.Whole($"{At}.current-epoch", 0, int.MaxValue),
            MasterDefaults = WatchedMasterSettings.Read(reader, "", $"{At}.master-defaults", null),
            Masters = [.. reader.Names($"{At}.masters")
                .Select(name => WatchedMasterSettings.Read(reader, name, SettingPath.Join($"{At}.masters", name), $"{At}.master-defaults"))],
        };
    }

    /// <summary>
    /// Returns a copy of the sentinel settings that also watches the shards' masters. A master that is also declared explicitly is watched once, with its
    /// declared settings and under the shard's name.
    /// </summary>
    internal SentinelSettings Watching(IReadOnlyList<DeclaredShard> shards) => this with
    {
        Masters =
        [
            .. Masters.Where(master => !shards.Any(shard => IsOf(shard, master))),
            .. shards.Select(shard => (Masters.FirstOrDefault(master => IsOf(shard, master)) ?? MasterDefaults) with
            {
                Name = shard.Name,
                Host = shard.Nodes[0].Host,
                Port = shard.Nodes[0].Port,
            }),
        ],
    };

    private static bool IsOf(DeclaredShard shard, WatchedMasterSettings master) =>
        master.Name == shard.Name || shard.Nodes.Contains(new HostPort(master.Host, master.Port));

    private static string ReadId(SettingsReader reader, string path)
    {
        var id = reader.Text(path);
        if (id.Length > 0 && !ConfigFileSentinelState.IsId(id))
        {
            reader.Report(path, $"expected 40 hexadecimal digits, or nothing, found '{id}'");
        }

        return id;
    }
}

/// <summary>One watched master: <c>akkakv.sentinel.masters.NAME</c>.</summary>
public sealed record WatchedMasterSettings
{
    /// <summary>The master's name, by which clients ask the sentinel for it.</summary>
    public required string Name { get; init; }

    /// <summary>The master's host at the very first start; later the sentinel's saved state takes precedence.</summary>
    public required string Host { get; init; }

    /// <summary>The master's RESP port.</summary>
    public required int Port { get; init; }

    /// <summary>How many sentinels must see the master as down before a failover starts.</summary>
    public required int Quorum { get; init; }

    /// <summary>How long a watched server may fail to reply before it counts as down.</summary>
    public required TimeSpan DownAfter { get; init; }

    /// <summary>How long one failover may take to reconfigure the replicas.</summary>
    public required TimeSpan FailoverTimeout { get; init; }

    /// <summary>How many replicas are pointed at the new master at the same time.</summary>
    public required int ParallelSyncs { get; init; }

    /// <summary>Whether an instance counts as down before <see cref="DownAfter"/> has passed, if its connection breaks and it refuses a new one.</summary>
    public required bool TrustHardEvidence { get; init; }

    /// <summary>
    /// How much longer than <see cref="DownAfter"/> a restarted master may take to load its data before it counts as down; zero for no limit.
    /// </summary>
    public required TimeSpan MasterRebootDownAfterPeriod { get; init; }

    /// <summary>How long a node may report that it is busy with one operation before it counts as down.</summary>
    public required TimeSpan StuckAfter { get; init; }

    /// <summary>The program that is run for each warning event; empty: none.</summary>
    public required string NotificationScript { get; init; }

    /// <summary>The program that is run with the master's new address after a failover; empty: none.</summary>
    public required string ClientReconfigScript { get; init; }

    /// <summary>The commands that are renamed on the watched servers, each as <c>COMMAND=NAME</c>.</summary>
    public required IReadOnlyList<string> RenameCommands { get; init; }

    /// <summary>The sentinels, replicas and epochs known for this master at the very first start.</summary>
    public ConfigFileSentinelState Known { get; init; } = ConfigFileSentinelState.None;

    /// <summary>User for the watched instances; empty: the default user.</summary>
    public required string User { get; init; }

    /// <summary>Password for the watched instances; empty: none.</summary>
    public required RotatingSecret Password { get; init; }

    internal static WatchedMasterSettings Read(SettingsReader reader, string name, string at, string? defaults)
    {
        string? Default(string key) => defaults is null ? null : $"{defaults}.{key}";
        return new WatchedMasterSettings
        {
            Name = name,
            Host = defaults is null ? "" : reader.RequiredText($"{at}.host", "the master's host name or address"),
            Port = reader.Port($"{at}.port", orElse: Default("port")),
            Quorum = reader.Whole($"{at}.quorum", 1, 1000, Default("quorum")),
            DownAfter = reader.Duration($"{at}.down-after", TimeSpan.FromMilliseconds(50), TimeSpan.FromDays(24), Default("down-after")),
            FailoverTimeout = reader.Duration($"{at}.failover-timeout", TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(24),
                Default("failover-timeout")),
            ParallelSyncs = reader.Whole($"{at}.parallel-syncs", 1, 1000, Default("parallel-syncs")),
            TrustHardEvidence = reader.Switch($"{at}.trust-hard-evidence", Default("trust-hard-evidence")),
            MasterRebootDownAfterPeriod = reader.Duration($"{at}.master-reboot-down-after-period", TimeSpan.Zero, TimeSpan.FromHours(24),
                Default("master-reboot-down-after-period")),
            StuckAfter = reader.Duration($"{at}.stuck-after", TimeSpan.Zero, TimeSpan.FromHours(24), Default("stuck-after")),
            NotificationScript = Script(reader, $"{at}.notification-script", Default("notification-script")),
            ClientReconfigScript = Script(reader, $"{at}.client-reconfig-script", Default("client-reconfig-script")),
            RenameCommands = Renamed(reader, $"{at}.rename-commands", Default("rename-commands")),
            Known = ConfigFileSentinelState.Read(reader, at, defaults),
            User = reader.Text($"{at}.user", Default("user")),
            Password = defaults is null
                ? reader.Secrets.Read($"{at}.password")
                : reader.Secrets.ReadOptional($"{at}.password") ?? reader.Secrets.Read($"{defaults}.password"),
        };
    }

    /// <summary>Reads a script's path. A script that cannot be run must be reported now, not during a failover.</summary>
    private static string Script(SettingsReader reader, string path, string? orElse)
    {
        var script = reader.Text(path, orElse);
        if (script.Length > 0 && !ExecutePermissionCheck.Has(reader.Disk, script))
        {
            reader.Report(path, $"expected a program that exists and is executable, found '{script}'");
        }

        return script;
    }

    private static IReadOnlyList<string> Renamed(SettingsReader reader, string path, string? orElse)
    {
        var renamed = reader.List(path, orElse);
        foreach (var item in renamed)
        {
            // Do not quote the invalid COMMAND=NAME pair in the error, because a renamed command's new name may be a secret.
            if (item.IndexOf('=') is <= 0 || item.EndsWith('='))
            {
                reader.Report(path, "expected a list of COMMAND=NAME");
            }
        }
        return renamed;
    }
}
