using System.Buffers.Text;
using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Replication;

/// <summary>The options that a replica sent with REPLCONF before its PSYNC or SYNC.</summary>
public sealed class ReplicaHandshake
{
    private const int AddressLengthMax = 255;

    /// <summary>
    /// The REPLCONF capability with which an AkkaKv master tells a replica to take over the master role only if it has caught up. Other servers ignore unknown
    /// capabilities.
    /// </summary>
    internal const string LosslessFailover = "lossless-failover";

    /// <summary>The prefix of the REPLCONF capability in which an AkkaKv replica sends its <see cref="HashSeedFingerprint"/>.</summary>
    internal const string HashSeed = "hash-seed-";

    /// <summary>The prefix of the capability that carries an AkkaKv replica's shard name.</summary>
    internal const string Shard = "shard:";

    /// <summary>The prefix of the capability that carries an AkkaKv replica's cluster id.</summary>
    internal const string Cluster = "cluster:";

    /// <summary>The prefix of the capability that carries the feature level that a replica in a cluster supports.</summary>
    internal const string Level = "feature-level:";

    /// <summary>The prefix of the capability that carries <see cref="QuorumMemberHello.MaxMemory"/>.</summary>
    internal const string Memory = "maxmemory:";

    /// <summary>The capability of an AkkaKv replica that understands XIDMPRECORD, XCFGSET and XNACK, and keeps their state.</summary>
    internal const string StreamState = "stream-state";

    /// <summary>The capability of an AkkaKv replica that has the commands and types of Redis's modules ReJSON and bf.</summary>
    internal const string ModuleTypes = "module-types";

    /// <summary>The capability of an AkkaKv replica that keeps the definitions of search indexes.</summary>
    internal const string SearchIndexes = "search-indexes";

    /// <summary>The capability by which an AkkaKv replica says that it has time series and arrays.</summary>
    internal const string TimeSeries = "time-series";

    private const string EpochAnswer = "OK quorum-epoch ";

    private const string NotAnInteger = "ERR value is not an integer or out of range";

    /// <summary>The port on which the replica serves its own clients; 0 when it did not say.</summary>
    public int ListeningPort { get; private set; }

    /// <summary>The address under which the replica wants to be known; empty for the one it connects from.</summary>
    public string IpAddress { get; private set; } = "";

    /// <summary>Whether the replica can find the end of an RDB of unknown length by an end mark ("capa eof").</summary>
    public bool UnderstandsEndMark { get; private set; }

    /// <summary>Whether the replica accepts a new replication id in a partial resynchronisation ("capa psync2").</summary>
    public bool UnderstandsPsync2 { get; private set; }

    /// <summary>Whether the replica keeps the state that newer Redis versions added to the stream data type ("capa stream-state", AkkaKv's own).</summary>
    public bool UnderstandsStreamState { get; private set; }

    /// <summary>Whether the replica has the types of the built-in modules ("capa module-types", AkkaKv's own).</summary>
    public bool UnderstandsModuleTypes { get; private set; }

    /// <summary>Whether the replica keeps the definitions of search indexes ("capa search-indexes", AkkaKv's own).</summary>
    public bool UnderstandsSearchIndexes { get; private set; }

    /// <summary>Whether the replica has time series and arrays ("capa time-series", AkkaKv's own).</summary>
    public bool UnderstandsTimeSeries { get; private set; }

    /// <summary>Whether the client reads the stream for a backup or a copy, and is neither counted nor waited for ("capa observer", AkkaKv's own).</summary>
    public bool IsObserver { get; private set; }

    /// <summary>Whether the replica could receive its snapshot on a second connection ("capa rdb-channel-repl"), which only Redis 8 and later offer.</summary>
    public bool OffersRdbChannel { get; private set; }

    /// <summary>
    /// The major version that the replica sent with REPLCONF version; 0 if it sent none. Valkey sends it since 8.0, and AkkaKv replicas send it for the sake of
    /// Valkey masters.
    /// </summary>
    public int ValkeyMajorVersion { get; private set; }

    /// <summary>The minor version that goes with <see cref="ValkeyMajorVersion"/>.</summary>
    public int ValkeyMinorVersion { get; private set; }

    /// <summary>
    /// Whether the master that is handing over its role allows this node to take over only if it has the whole replication stream ("capa lossless-failover",
    /// AkkaKv's own).
    /// </summary>
    public bool RequiresLosslessFailover { get; private set; }

    /// <summary>The <see cref="Replication.HashSeedFingerprint"/> of the replica's data ("capa hash-seed-…", AkkaKv's own); empty if not sent.</summary>
    public string HashSeedMark { get; private set; } = "";

    /// <summary>The replica's shard ("capa shard:…", AkkaKv's own); empty if not sent.</summary>
    public string ShardName { get; private set; } = "";

    /// <summary>The replica's cluster id ("capa cluster:…", AkkaKv's own); empty if not sent.</summary>
    public string ClusterId { get; private set; } = "";

    /// <summary>The highest feature level that the replica supports ("capa feature-level:…", AkkaKv's own).</summary>
    public int SupportedLevel { get; private set; } = FeatureLevels.Initial;

    /// <summary>The bytes that the replica could hold as the master ("capa maxmemory:…", AkkaKv's own); 0 if it did not say.</summary>
    public long Capacity { get; private set; }

    /// <summary>The replica's state as a quorum member ("capa quorum-member:…", AkkaKv's own); null if it sent none.</summary>
    public QuorumMemberHello? Member { get; private set; }

    /// <summary>The epoch of this master's write lease when it answered the replica's REPLCONF; 0 if it had no lease.</summary>
    public long LeaseEpochAtHandshake { get; set; }

    /// <summary>Whether the client wants only the RDB, without the stream ("rdb-only 1", redis-cli --rdb).</summary>
    public bool WantsRdbOnly { get; private set; }

    /// <summary>Whether the RDB that the client requested must omit the keys ("rdb-filter-only functions").</summary>
    public bool ExcludesData { get; private set; }

    /// <summary>Whether the RDB that the client requested must omit the functions ("rdb-filter-only" without "functions").</summary>
    public bool ExcludesFunctions { get; private set; }

    /// <summary>The reply to REPLCONF: "OK", followed by the lease's epoch if the replica is a quorum member and this master has a lease.</summary>
    public string Answer =>
        Member is not null && LeaseEpochAtHandshake > 0 ? string.Create(CultureInfo.InvariantCulture, $"{EpochAnswer}{LeaseEpochAtHandshake}") : "OK";

    /// <summary>Reads the lease epoch from a master's reply to REPLCONF; 0 if the reply has no epoch.</summary>
    internal static long ReadEpoch(string line) =>
        line.StartsWith('+') && line.AsSpan(1).StartsWith(EpochAnswer)
            && long.TryParse(line.AsSpan(1 + EpochAnswer.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
            ? epoch
            : 0;

    /// <summary>
    /// Returns the error for a replica that belongs to a different shard than the master, since synchronising would destroy the replica's data; null if it may
    /// replicate this master.
    /// </summary>
    /// <param name="masterShard">
    /// The master's shard name; empty if the master waits for a shard, as after the loss of its disk; null if its cluster has no shards.
    /// </param>
    public string? ShardRefusal(string? masterShard) => masterShard is null || ShardName.Length == 0 || ShardName == masterShard
        ? null
        : $"ERR This node belongs to {(masterShard.Length > 0 ? masterShard : "no shard")}, and the replica to {ShardName}";

    /// <summary>Returns the error for a data node of the cluster that lacks its feature level, or null. Servers outside of the cluster need none.</summary>
    public string? LevelRefusal(int clusterLevel) => ClusterId.Length == 0 || IsObserver || SupportedLevel >= clusterLevel
        ? null
        : $"ERR The replica's program lacks the cluster's feature level {clusterLevel}. Upgrade it";

    /// <summary>
    /// Decides between a partial and a full resynchronisation. Returns <paramref name="byHistory"/>, the decision based on the replica's offset, unless the
    /// replica's hash seed differs from the master's, which forces a full one.
    /// </summary>
    public PsyncDecision Decide(PsyncDecision byHistory, string ownHashSeedMark) =>
        byHistory.IsContinue && HashSeedMark.Length > 0 && HashSeedMark != ownHashSeedMark ? PsyncDecision.Full(FullSyncReason.OtherHashSeed) : byHistory;

    /// <summary>Applies one REPLCONF option and its value (ack and getack are not handshake options). Returns Redis's error text, or null for OK.</summary>
    public string? Apply(ReadOnlySpan<byte> option, ReadOnlySpan<byte> value)
    {
        if (Ascii.EqualsIgnoreCase(option, "listening-port"u8))
        {
            if (!TryInteger(value, 0, int.MaxValue, out var port) || !(port == 0 || CopyPorts.IsValid(port)))
            {
                return NotAnInteger;
            }

            ListeningPort = port;
        }
        else if (Ascii.EqualsIgnoreCase(option, "ip-address"u8))
        {
            if (value.Length > AddressLengthMax)
            {
                return $"ERR REPLCONF ip-address provided by replica instance is too long: {value.Length} bytes";
            }

            IpAddress = Encoding.UTF8.GetString(value);
        }
        else if (Ascii.EqualsIgnoreCase(option, "capa"u8))
        {
            // Unknown capabilities come from newer replicas, and are ignored.
            UnderstandsEndMark |= Ascii.EqualsIgnoreCase(value, "eof"u8);
            UnderstandsPsync2 |= Ascii.EqualsIgnoreCase(value, "psync2"u8);
            UnderstandsStreamState |= Ascii.EqualsIgnoreCase(value, StreamState);
            UnderstandsModuleTypes |= Ascii.EqualsIgnoreCase(value, ModuleTypes);
            UnderstandsSearchIndexes |= Ascii.EqualsIgnoreCase(value, SearchIndexes);
            UnderstandsTimeSeries |= Ascii.EqualsIgnoreCase(value, TimeSeries);
            IsObserver |= Ascii.EqualsIgnoreCase(value, "observer"u8);
            OffersRdbChannel |= Ascii.EqualsIgnoreCase(value, "rdb-channel-repl"u8);
            RequiresLosslessFailover |= Ascii.EqualsIgnoreCase(value, "lossless-failover"u8);
            if (value.StartsWith("hash-seed-"u8))
            {
                HashSeedMark = Encoding.ASCII.GetString(value[HashSeed.Length..]);
            }

            if (value.StartsWith("shard:"u8))
            {
                ShardName = Encoding.UTF8.GetString(value[Shard.Length..]);
            }

            if (value.StartsWith("cluster:"u8))
            {
                ClusterId = Encoding.ASCII.GetString(value[Cluster.Length..]);
            }

            if (value.StartsWith("feature-level:"u8) && TryInteger(value[Level.Length..], FeatureLevels.Initial, int.MaxValue, out var level))
            {
                SupportedLevel = level;
            }

            if (value.StartsWith("maxmemory:"u8) && Utf8Parser.TryParse(value[Memory.Length..], out long limit, out _) && limit >= 0)
            {
                Capacity = limit == 0 ? long.MaxValue : limit;
            }

            Member = IsObserver ? null : QuorumMemberHello.TryRead(value) ?? Member;
        }
        else if (Ascii.EqualsIgnoreCase(option, "version"u8))
        {
            if (!TryInteger(value[..Math.Max(value.IndexOf((byte)'.'), 0)], 0, byte.MaxValue, out var major))
            {
                return "ERR Unrecognized version format";
            }

            var rest = value[(value.IndexOf((byte)'.') + 1)..];
            ValkeyMajorVersion = major;
            ValkeyMinorVersion = TryInteger(rest[..Math.Max(rest.IndexOf((byte)'.'), 0)], 0, byte.MaxValue, out var minor) ? minor : 0;
        }
        else if (Ascii.EqualsIgnoreCase(option, "rdb-only"u8))
        {
            if (!TryInteger(value, 0, 1, out var flag))
            {
                return NotAnInteger;
            }

            WantsRdbOnly = flag == 1;
        }
        else if (Ascii.EqualsIgnoreCase(option, "rdb-filter-only"u8))
        {
            return ApplyFilter(Encoding.UTF8.GetString(value));
        }
        else
        {
            return $"ERR Unrecognized REPLCONF option: {Encoding.UTF8.GetString(option)}";
        }

        return null;
    }

    /// <summary>Applies rdb-filter-only: the RDB contains only the named parts.</summary>
    private string? ApplyFilter(string names)
    {
        ExcludesData = ExcludesFunctions = true;
        foreach (var name in names.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!name.Equals("functions", StringComparison.OrdinalIgnoreCase))
            {
                return $"ERR Unsupported rdb-filter-only option: {name}";
            }

            ExcludesFunctions = false;
        }

        return null;
    }

    private static bool TryInteger(ReadOnlySpan<byte> text, int min, int max, out int value) =>
        Utf8Parser.TryParse(text, out value, out var used) && used == text.Length && value >= min && value <= max;
}
