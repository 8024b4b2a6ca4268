using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace AkkaKv.Replication;

/// <summary>What a replica told about itself with REPLCONF before it asked for the stream.</summary>
public sealed class ReplicaHandshake
{
    private const int AddressLengthMax = 255;

    /// <summary>The ability by which a master of ours says that it gives its role only to a replica that has everything. Others pass over abilities they do not know.</summary>
    internal const string LosslessFailover = "lossless-failover";

    /// <summary>The ability by which a replica of ours says by what seed its data are hashed: this, and a <see cref="HashSeedMark"/>.</summary>
    internal const string HashSeed = "hash-seed-";

    /// <summary>The ability by which a replica of ours says to which shard it belongs: this, and the shard's name.</summary>
    internal const string Shard = "shard:";

    /// <summary>The ability by which a replica of ours says to which cluster it belongs: this, and the cluster's id.</summary>
    internal const string Cluster = "cluster:";

    /// <summary>The ability by which a replica of ours says that it understands XIDMPRECORD, XCFGSET and XNACK, and keeps what they store.</summary>
    internal const string StreamState = "stream-state";

    /// <summary>The ability by which a replica of ours says that it has the commands and types of Redis's modules ReJSON and bf.</summary>
    internal const string ModuleTypes = "module-types";

    /// <summary>The ability by which a replica of ours says that it keeps the definitions of search indexes.</summary>
    internal const string SearchIndexes = "search-indexes";

    private const string EpochAnswer = "OK quorum-epoch ";

    private const string NotAnInteger = "ERR value is not an integer or out of range";

    /// <summary>The port on which the replica serves its own clients; 0 when it did not say.</summary>
    public int ListeningPort { get; private set; }

    /// <summary>The address under which the replica wants to be known; empty for the one it connects from.</summary>
    public string IpAddress { get; private set; } = "";

    /// <summary>It can find the end of an RDB of unknown length by an end mark ("capa eof").</summary>
    public bool UnderstandsEndMark { get; private set; }

    /// <summary>It can learn a new replication id when it continues ("capa psync2").</summary>
    public bool UnderstandsPsync2 { get; private set; }

    /// <summary>It keeps the newer state of streams ("capa stream-state", AkkaKv's own).</summary>
    public bool UnderstandsStreamState { get; private set; }

    /// <summary>It has the types of the built-in modules ("capa module-types", AkkaKv's own).</summary>
    public bool UnderstandsModuleTypes { get; private set; }

    /// <summary>It keeps the definitions of search indexes ("capa search-indexes", AkkaKv's own).</summary>
    public bool UnderstandsSearchIndexes { get; private set; }

    /// <summary>It reads the stream for a backup or a copy, and nothing counts it or waits for it ("capa observer", AkkaKv's own).</summary>
    public bool IsObserver { get; private set; }

    /// <summary>It could take its snapshot on a second connection ("capa rdb-channel-repl"), which only Redis 8 and later offer.</summary>
    public bool OffersRdbChannel { get; private set; }

    /// <summary>The first number of "version", which Valkey sends since 8.0, and our replicas for the sake of Valkey masters; 0 when it did not say.</summary>
    public int ValkeyMajorVersion { get; private set; }

    /// <summary>It gives its role away, and only to who has everything ("capa lossless-failover", AkkaKv's own).</summary>
    public bool GivesRoleOnlyWithEverything { get; private set; }

    /// <summary>The <see cref="Replication.HashSeedMark"/> of its data ("capa hash-seed-…", AkkaKv's own); empty when it did not say.</summary>
    public string HashSeedMark { get; private set; } = "";

    /// <summary>The shard that it belongs to ("capa shard:…", AkkaKv's own); empty when it did not say.</summary>
    public string ShardName { get; private set; } = "";

    /// <summary>The cluster that it belongs to ("capa cluster:…", AkkaKv's own); empty when it did not say.</summary>
    public string ClusterId { get; private set; } = "";

    /// <summary>What it says of itself as a member of a quorum ("capa quorum-member:…", AkkaKv's own); null: nothing.</summary>
    public QuorumStatement? Member { get; private set; }

    /// <summary>The epoch of this master's lease when it answered that; 0: it had none.</summary>
    public long HeardInEpoch { get; set; }

    /// <summary>It wants the RDB and not the stream ("rdb-only 1", redis-cli --rdb).</summary>
    public bool WantsRdbOnly { get; private set; }

    /// <summary>Whether its RDB has no keys ("rdb-filter-only functions").</summary>
    public bool ExcludesData { get; private set; }

    /// <summary>Whether its RDB has no functions ("rdb-filter-only" without them).</summary>
    public bool ExcludesFunctions { get; private set; }

    /// <summary>What a member of a quorum is answered by a master that has a lease: "OK", and the epoch of that lease.</summary>
    public string Answer => Member is not null && HeardInEpoch > 0 ? string.Create(CultureInfo.InvariantCulture, $"{EpochAnswer}{HeardInEpoch}") : "OK";

    /// <summary>The epoch in a line that a master has answered; 0: there is none.</summary>
    internal static long ReadEpoch(string line) =>
        line.StartsWith('+') && line.AsSpan(1).StartsWith(EpochAnswer) && long.TryParse(line.AsSpan(1 + EpochAnswer.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
            ? epoch
            : 0;

    /// <summary>The error for a replica of another shard than the master's, which would lose its data; null if it may follow.</summary>
    /// <param name="masterShard">The master's shard. Empty: it waits for one, as after the loss of its disk. Null: its cluster has no shards.</param>
    public string? ShardRefusal(string? masterShard) => masterShard is null || ShardName.Length == 0 || ShardName == masterShard
        ? null
        : $"ERR This node belongs to {(masterShard.Length > 0 ? masterShard : "no shard")}, and the replica to {ShardName}";

    /// <summary>What the replica gets from a master whose data have this mark, if its place in the history allows <paramref name="byHistory"/>.</summary>
    public SyncDecision Decide(SyncDecision byHistory, string ownHashSeedMark) =>
        byHistory.IsContinue && HashSeedMark.Length > 0 && HashSeedMark != ownHashSeedMark ? SyncDecision.Full(FullSyncReason.OtherHashSeed) : byHistory;

    /// <summary>
    /// Takes one option and its value (ack and getack are not options of the handshake). Returns the error to answer in Redis's words, or
    /// null for OK.
    /// </summary>
    public string? Apply(ReadOnlySpan<byte> option, ReadOnlySpan<byte> value)
    {
        if (Ascii.EqualsIgnoreCase(option, "listening-port"u8))
        {
            if (!TryInteger(value, 0, 65535, out var port))
                return NotAnInteger;
            ListeningPort = port;
        }
        else if (Ascii.EqualsIgnoreCase(option, "ip-address"u8))
        {
            if (value.Length > AddressLengthMax)
                return $"ERR REPLCONF ip-address provided by replica instance is too long: {value.Length} bytes";
            IpAddress = Encoding.UTF8.GetString(value);
        }
        else if (Ascii.EqualsIgnoreCase(option, "capa"u8))
        {
            // Abilities that are not known are those of newer replicas; they are simply not made use of.
            UnderstandsEndMark |= Ascii.EqualsIgnoreCase(value, "eof"u8);
            UnderstandsPsync2 |= Ascii.EqualsIgnoreCase(value, "psync2"u8);
            UnderstandsStreamState |= Ascii.EqualsIgnoreCase(value, StreamState);
            UnderstandsModuleTypes |= Ascii.EqualsIgnoreCase(value, ModuleTypes);
            UnderstandsSearchIndexes |= Ascii.EqualsIgnoreCase(value, SearchIndexes);
            IsObserver |= Ascii.EqualsIgnoreCase(value, "observer"u8);
            OffersRdbChannel |= Ascii.EqualsIgnoreCase(value, "rdb-channel-repl"u8);
            GivesRoleOnlyWithEverything |= Ascii.EqualsIgnoreCase(value, "lossless-failover"u8);
            if (value.StartsWith("hash-seed-"u8))
                HashSeedMark = Encoding.ASCII.GetString(value[HashSeed.Length..]);
            if (value.StartsWith("shard:"u8))
                ShardName = Encoding.UTF8.GetString(value[Shard.Length..]);
            if (value.StartsWith("cluster:"u8))
                ClusterId = Encoding.ASCII.GetString(value[Cluster.Length..]);
            Member = IsObserver ? null : QuorumStatement.TryRead(value) ?? Member;
        }
        else if (Ascii.EqualsIgnoreCase(option, "version"u8))
        {
            if (!TryInteger(value[..Math.Max(value.IndexOf((byte)'.'), 0)], 0, byte.MaxValue, out var major))
                return "ERR Unrecognized version format";
            ValkeyMajorVersion = major;
        }
        else if (Ascii.EqualsIgnoreCase(option, "rdb-only"u8))
        {
            if (!TryInteger(value, 0, 1, out var flag))
                return NotAnInteger;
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

    /// <summary>What is named is in the RDB, and nothing else.</summary>
    private string? ApplyFilter(string names)
    {
        ExcludesData = ExcludesFunctions = true;
        foreach (var name in names.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!name.Equals("functions", StringComparison.OrdinalIgnoreCase))
                return $"ERR Unsupported rdb-filter-only option: {name}";
            ExcludesFunctions = false;
        }

        return null;
    }

    private static bool TryInteger(ReadOnlySpan<byte> text, int min, int max, out int value) =>
        Utf8Parser.TryParse(text, out value, out var used) && used == text.Length && value >= min && value <= max;
}
