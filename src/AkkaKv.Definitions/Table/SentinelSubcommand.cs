namespace AkkaKv.Definitions.Table;

/// <summary>The component that answers a subcommand of SENTINEL.</summary>
public enum SentinelSubcommandHandlerKind
{
    /// <summary>The sentinel itself answers the subcommand, from its summaries of all masters.</summary>
    Sentinel,

    /// <summary>The monitor of the master named in the third argument answers the subcommand.</summary>
    Master,

    /// <summary>The monitor of the master at the given address answers the subcommand.</summary>
    MasterByAddress,

    /// <summary>Every master's monitor answers the subcommand, and the replies are joined.</summary>
    EveryMaster,
}

/// <summary>One row of the table of SENTINEL's subcommands.</summary>
/// <param name="Name">The subcommand's name in lower case.</param>
/// <param name="Arity">Number of arguments with SENTINEL and the name itself; negative for at least that many, as in COMMAND.</param>
/// <param name="Target">The component of the sentinel that answers the subcommand.</param>
/// <param name="Since">The version of Redis or Valkey that introduced the subcommand; <c>AkkaKv</c> if Redis does not have it.</param>
/// <param name="Syntax">The subcommand's syntax, as SENTINEL HELP shows it.</param>
/// <param name="Summary">The subcommand's description in SENTINEL HELP, line by line.</param>
public sealed record SentinelSubcommand(
    string Name, int Arity, SentinelSubcommandHandlerKind Target, string Since, string? Syntax, params string[] Summary)
{
    /// <summary>
    /// All SENTINEL subcommands, in the order in which SENTINEL HELP lists them. An entry that is only an alias or another form of a subcommand has no syntax
    /// text.
    /// </summary>
    public static IReadOnlyList<SentinelSubcommand> All { get; } =
    [
        new("accept-data-loss", 3, SentinelSubcommandHandlerKind.Master, "AkkaKv", "ACCEPT-DATA-LOSS <master-name>",
            "Let a node lead that may lack acknowledged writes, because too many data nodes",
            "are gone for good or have lost their data; or let the quorum of the data nodes",
            "be turned off.",
            "ACCEPT-DATA-LOSS <master-name> DRYRUN",
            "Show what each data node has, which one would lead, and what may be lost.")
        {
            LastWord = "DRYRUN",
        },
        new("ckquorum", 3, SentinelSubcommandHandlerKind.Master, "2.8.4", "CKQUORUM <master-name>",
            "Say whether enough Sentinels are up to agree that this master is down,",
            "and to elect the one that replaces it."),
        new("config", -3, SentinelSubcommandHandlerKind.Sentinel, "6.2.0", "CONFIG SET <param> <value>",
            "Change a setting that is not tied to one master.",
            "CONFIG GET <param>",
            "Read such settings; the name may be a pattern."),
        new("debug", -2, SentinelSubcommandHandlerKind.Sentinel, "7.0.0", "DEBUG [<param> <value> ...]",
            "Change this Sentinel's internal periods and timeouts, in milliseconds.",
            "Without arguments, list them."),
        new("get-master-addr-by-name", 3, SentinelSubcommandHandlerKind.Sentinel, "2.8.4", "GET-MASTER-ADDR-BY-NAME <master-name>",
            "Say at which host and port clients find this master now."),
        new("failover", 3, SentinelSubcommandHandlerKind.Master, "2.8.4", "FAILOVER <master-name>",
            "Promote a replica now, even if the master is healthy.",
            "FAILOVER <master-name> COORDINATED",
            "Let the master hand over as soon as a replica has caught up.")
        {
            LastWord = "COORDINATED",
        },
        new("forget", 4, SentinelSubcommandHandlerKind.Master, "AkkaKv", "FORGET <master-name> <replica-ip:port>",
            "Forget one replica that is down, here and at the other Sentinels."),
        new("forget-process", 3, SentinelSubcommandHandlerKind.Sentinel, "AkkaKv", "FORGET-PROCESS <cluster-ip:port>",
            "Let the feature level rise without a stopped router or spare of an older release."),
        new("flushconfig", 2, SentinelSubcommandHandlerKind.Sentinel, "2.8.4", "FLUSHCONFIG",
            "Save what this Sentinel knows to its file now."),
        new("info-cache", -3, SentinelSubcommandHandlerKind.EveryMaster, "3.2.0", "INFO-CACHE <master-name>",
            "Show each data node's latest reply to INFO, and how old it is."),
        new("is-master-down-by-addr", 6, SentinelSubcommandHandlerKind.MasterByAddress, "2.8.4",
            "IS-MASTER-DOWN-BY-ADDR <ip> <port> <current-epoch> <runid>",
            "Used between Sentinels: say whether this one considers that master down.",
            "A run id instead of * also asks for its vote in that epoch."),
        new("machines", 2, SentinelSubcommandHandlerKind.Sentinel, "AkkaKv", "MACHINES",
            "Show the machines of a cluster that akkakv start has made."),
        new("master", 3, SentinelSubcommandHandlerKind.Master, "2.8.4", "MASTER <master-name>",
            "Describe one master: its address, flags, timers and settings."),
        new("masters", 2, SentinelSubcommandHandlerKind.EveryMaster, "2.8.4", "MASTERS",
            "Describe every master that this Sentinel watches."),
        new("min-shards", 3, SentinelSubcommandHandlerKind.Sentinel, "AkkaKv", "MIN-SHARDS <count>",
            "Ask the voters to form this many shards even without a need. The reply is the",
            "number that they have agreed on so far."),
        new("monitor", 6, SentinelSubcommandHandlerKind.Sentinel, "2.8.4", "MONITOR <name> <ip> <port> <quorum>",
            "Watch another master. It counts as down when <quorum> Sentinels say so."),
        new("myid", 2, SentinelSubcommandHandlerKind.Sentinel, "6.2.0", "MYID",
            "Show the id by which other Sentinels know this one."),
        new("pending-scripts", 2, SentinelSubcommandHandlerKind.Sentinel, "2.8.4", "PENDING-SCRIPTS",
            "List the notification and reconfiguration scripts that run or wait to run."),
        new("plan", 2, SentinelSubcommandHandlerKind.Sentinel, "AkkaKv", "PLAN",
            "Show which slots are about to move to other shards, and which shard assignments",
            "are planned. CONFIG SET balance no stops the moves, but they are still shown."),
        new("remove", 3, SentinelSubcommandHandlerKind.Sentinel, "2.8.4", "REMOVE <master-name>",
            "Stop watching this master, and forget it."),
        new("remove-machine", 3, SentinelSubcommandHandlerKind.Sentinel, "AkkaKv", "REMOVE-MACHINE <host> [DRYRUN]",
            "Ask the voters to remove a machine, unless acknowledged writes could be lost.")
        {
            LastWord = "DRYRUN",
        },
        new("replicas", 3, SentinelSubcommandHandlerKind.Master, "5.0.0", "REPLICAS <master-name>",
            "Describe each known replica of this master."),
        new("reset", 3, SentinelSubcommandHandlerKind.Sentinel, "2.8.4", "RESET <pattern>",
            "Discover the replicas and Sentinels of the matching masters anew."),
        new("sentinels", 3, SentinelSubcommandHandlerKind.Master, "2.8.4", "SENTINELS <master-name>",
            "Describe the other Sentinels that watch this master."),
        new("set", -5, SentinelSubcommandHandlerKind.Master, "2.8.4", "SET <master-name> <option> <value> [<option> <value> ...]",
            "Change how this master is watched and failed over."),
        new("simulate-failure", -3, SentinelSubcommandHandlerKind.Sentinel, "3.2.0",
            "SIMULATE-FAILURE [CRASH-AFTER-ELECTION] [CRASH-AFTER-PROMOTION] [HELP]",
            "For tests: end this process at the named step of its next failover."),
        new("timeline", 3, SentinelSubcommandHandlerKind.Master, "AkkaKv", "TIMELINE <master-name>",
            "Show the failovers that this Sentinel ran, with the milliseconds that each",
            "step of them took."),
        new("slaves", 3, SentinelSubcommandHandlerKind.Master, "2.8.0", null),
        new("get-primary-addr-by-name", 3, SentinelSubcommandHandlerKind.Sentinel, "8.0.0", null),
        new("is-primary-down-by-addr", 6, SentinelSubcommandHandlerKind.MasterByAddress, "8.0.0", null),
        new("primaries", 2, SentinelSubcommandHandlerKind.EveryMaster, "8.0.0", null),
        new("primary", 3, SentinelSubcommandHandlerKind.Master, "8.0.0", null),
        new("help", 2, SentinelSubcommandHandlerKind.Sentinel, "6.2.0", "HELP",
            "List the subcommands."),
    ];

    private static readonly Dictionary<string, SentinelSubcommand> ByName = All.ToDictionary(row => row.Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Finds a SENTINEL subcommand by name, ignoring case; null if there is none.</summary>
    public static SentinelSubcommand? Find(string name) => ByName.GetValueOrDefault(name);

    /// <summary>An optional final keyword of the SENTINEL subcommand. Redis does not have this keyword, so the subcommand's arity does not count it.</summary>
    public string? LastWord { get; private init; }
}
