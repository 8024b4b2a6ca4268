using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Scripts;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>Which other requests may be in a request's round.</summary>
internal enum RoundSharing
{
    /// <summary>None, because their writes would outdate its probes or its WATCH, or because it may take many runs.</summary>
    None,

    /// <summary>Scripts with other keys, which leave the replies to its calls true.</summary>
    OtherKeys,

    /// <summary>Any, because its commands are fixed in advance.</summary>
    Any,
}

/// <summary>What a request needs at one shard.</summary>
internal sealed class ShardKeys
{
    public List<ByteString> Written { get; } = [];

    public List<ByteString> Read { get; } = [];

    /// <summary>The keys of a bundle for which no blocked client may be waiting.</summary>
    public List<ByteString> Unawaited { get; } = [];

    /// <summary>Whether the request lists the keys there, so that no other request may write any.</summary>
    public bool LocksAll { get; set; }

    /// <summary>Whether the request also flushes them, so that no other may read any.</summary>
    public bool WritesAll { get; set; }

    /// <summary>Whether a value moves there from another shard. That needs memory, although the same command needs none on one server.</summary>
    public bool ReceivesValue { get; set; }

    /// <summary>The router's links on which the client watches keys there.</summary>
    public List<long> WatchLinks { get; } = [];

    /// <summary>The reads that run there as soon as the keys are locked.</summary>
    public List<ShardCommand> Probes { get; } = [];
}

/// <summary>How a command or a transaction runs on several shards, by one version of the slot map.</summary>
internal sealed class RequestPlan
{
    /// <summary>The shards by name. The coordinator is always one of them.</summary>
    public SortedDictionary<string, ShardKeys> Shards { get; } = new(StringComparer.Ordinal);

    public List<CommandPlan> Commands { get; } = [];

    public LockKind Kind { get; set; }

    /// <summary>The request's command; EXEC for a transaction.</summary>
    public required CommandRow Row { get; init; }

    public bool IsTransaction { get; init; }

    /// <summary>Whether the request is a piece of a pipeline; see <see cref="BundleAdmission"/>.</summary>
    public bool IsBundle => Row == KnownCommands.Routed;

    /// <summary>The commands of a bundle, unless it has a <see cref="PipelinePlan"/>.</summary>
    public List<ClientCommand>? Bundle { get; init; }

    /// <summary>What the earlier runs of its scripts have missed; null if none was discarded.</summary>
    public UndeclaredKeys? Undeclared { get; set; }

    /// <summary>The calls of its <see cref="ScriptPlan"/> to other shards; null if it has none.</summary>
    public RemoteCalls? Calls { get; set; }

    /// <summary>Whether whole values travel to the coordinator.</summary>
    public bool CopiesValues => Commands.Exists(command => command is CopyPlan { Probes.Count: > 0 });

    /// <summary>The size of the commands.</summary>
    public long Bytes { get; init; }

    public RoundSharing Sharing { get; set; }

    /// <summary>Whether it has a SORT that finds keys of any shard while it runs.</summary>
    public bool SortsByPattern { get; init; }

    /// <summary>What its commands do with the rules of time series, if they are fixed in advance.</summary>
    public RuleUse RuleUse { get; set; }

    public bool NeedsRound => Shards.Count > 1 || SortsByPattern || Undeclared is { FollowsRules: true };

    /// <summary>The error if the request cannot run on several shards.</summary>
    public string? Refusal { get; set; }

    public ShardKeys At(string shard) => Shards.TryGetValue(shard, out ShardKeys? keys) ? keys : Shards[shard] = new ShardKeys();

    /// <summary>When the request times out if it blocks, in Unix milliseconds; null if it never blocks.</summary>
    public long? FindDeadline(long nowMs) => !IsTransaction && Commands is [{ TimeoutSeconds: { } seconds }]
        ? seconds is > 0 and < int.MaxValue ? nowMs + (long)Math.Ceiling(seconds * 1000) : long.MaxValue
        : null;
}
