using System.Buffers;
using System.Text;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Replication;

/// <summary>Builds the requests that a replica sends its master, and matches the handshake's replies to them in order.</summary>
internal sealed class UpstreamHandshake(UpstreamSettings settings)
{
    /// <summary>
    /// The Valkey version that this replica announces with REPLCONF VERSION, so that a Valkey master sends RDB format 80. Otherwise Valkey writes format 11,
    /// and aborts the snapshot at the first hash field with an expiry. Masters other than Valkey answer the announcement with an error.
    /// </summary>
    private const string ValkeyVersion = "9.0.0";

    private readonly Queue<string> _awaited = new();

    /// <summary>
    /// The buffer for REPLCONF ACK. It is reused because a replica in a quorum sends an ACK for every chunk of the replication stream that it receives.
    /// </summary>
    private readonly ArrayBufferWriter<byte> _ack = new();
    private int _loginsNotRefused;

    /// <summary>The epoch of the master's lease, if it leads a shard with a quorum; else 0.</summary>
    public long MasterEpoch { get; private set; }

    /// <summary>Whether the master has answered every handshake request.</summary>
    public bool IsComplete => _awaited.Count == 0;

    /// <summary>Builds the first requests: PING, and for a member of a cluster the request for a challenge.</summary>
    public static ReadOnlyMemory<byte> Greeting(bool asksChallenge) =>
        (byte[])[.. ReplicationStreamCommands.Ping, .. asksChallenge ? Encode(MemberProof.ChallengeRequest).Span : []];

    /// <summary>Builds the AUTH and REPLCONF requests as one pipeline.</summary>
    /// <param name="member">The node's state as a quorum member; null if it is not one.</param>
    /// <param name="proof">The request that answers the master's challenge; null for none.</param>
    public ReadOnlyMemory<byte> BuildRequests(QuorumMemberHello? member, string[]? proof)
    {
        var output = new ArrayBufferWriter<byte>();
        _awaited.Clear();
        if (proof is not null)
        {
            Add(output, proof);
        }

        var logins = new Credentials(settings.User, new CurrentAndPreviousSecret(settings.Password, settings.PreviousPassword)).ToCommands();
        _loginsNotRefused = logins.Length;
        foreach (var login in logins)
        {
            Add(output, login);
        }

        Add(output, "REPLCONF", "listening-port", $"{settings.ListeningPort}");
        if (settings.AnnouncedAddress.Length > 0)
        {
            Add(output, "REPLCONF", "ip-address", settings.AnnouncedAddress);
        }

        Add(output, "REPLCONF", "version", ValkeyVersion);
        string[] handover = settings.Takeover == TakeoverRequest.Lossless ? ["capa", ReplicaHandshake.LosslessFailover] : [];
        string[] hashes = settings.HashSeedMark.Length > 0 ? ["capa", ReplicaHandshake.HashSeed + settings.HashSeedMark] : [];
        string[] shard = settings.ShardName.Length > 0 ? ["capa", ReplicaHandshake.Shard + settings.ShardName] : [];
        string[] cluster = settings.ClusterId.Length > 0 ? ["capa", ReplicaHandshake.Cluster + settings.ClusterId] : [];
        string[] level = settings.ClusterId.Length > 0 ? ["capa", $"{ReplicaHandshake.Level}{FeatureLevels.Supported}"] : [];
        string[] quorum = member is not null ? ["capa", member.Encode()] : [];
        string[] memory = member?.MaxMemory is { } bytes ? ["capa", $"{ReplicaHandshake.Memory}{bytes}"] : [];
        string[] values =
        [
            "capa", ReplicaHandshake.StreamState, "capa", ReplicaHandshake.ModuleTypes, "capa", ReplicaHandshake.SearchIndexes,
            "capa", ReplicaHandshake.TimeSeries,
        ];
        Add(output, ["REPLCONF", "capa", "eof", "capa", "psync2", .. values, .. handover, .. hashes, .. shard, .. cluster, .. level, .. memory, .. quorum]);
        return output.WrittenMemory;
    }

    /// <summary>
    /// Processes the master's next handshake reply; returns why the handshake must be given up, or null. Only an authentication error is fatal: old masters
    /// know fewer options, which does no harm.
    /// </summary>
    public string? Answer(string line)
    {
        var request = _awaited.Dequeue();
        MasterEpoch = Math.Max(MasterEpoch, ReplicaHandshake.ReadEpoch(line));
        return request == "AUTH" && line.StartsWith('-') && --_loginsNotRefused == 0 ? $"Unable to AUTH to MASTER: {line}" : null;
    }

    /// <summary>
    /// Builds the PSYNC request that resumes replication after <paramref name="offset"/>, or requests a full resynchronisation if there is no replication id.
    /// In a planned failover, it also asks the receiver to take over as master.
    /// </summary>
    public static ReadOnlyMemory<byte> Psync(ReplicationId id, long offset, bool isFailover)
    {
        if (isFailover)
        {
            return Encode("PSYNC", id.ToString(), $"{offset + 1}", "FAILOVER");
        }

        return id.IsNone ? Encode("PSYNC", "?", "-1") : Encode("PSYNC", id.ToString(), $"{offset + 1}");
    }

    /// <summary>
    /// Builds the REPLCONF ACK for the applied <paramref name="offset"/>, with the <paramref name="fsyncedOffset"/> if there is an append-only file.
    /// </summary>
    public ReadOnlyMemory<byte> Ack(long offset, long? fsyncedOffset = null, bool cannotWrite = false)
    {
        _ack.ResetWrittenCount();
        RequestWriter.WriteHeader(_ack, (fsyncedOffset is null ? 3 : 5) + (cannotWrite ? 2 : 0));
        RequestWriter.WriteArgument(_ack, "REPLCONF"u8);
        RequestWriter.WriteArgument(_ack, "ACK"u8);
        RequestWriter.WriteArgument(_ack, offset);
        if (fsyncedOffset is { } fsynced)
        {
            RequestWriter.WriteArgument(_ack, "FACK"u8);
            RequestWriter.WriteArgument(_ack, fsynced);
        }

        // Redis and earlier releases ignore what follows the offsets.
        if (cannotWrite)
        {
            RequestWriter.WriteArgument(_ack, "capa"u8);
            RequestWriter.WriteArgument(_ack, UpstreamLink.CannotWriteFlag);
        }

        return _ack.WrittenSpan.ToArray();
    }

    /// <summary>
    /// The error if the reply to PING ends the handshake, or null. A demand for a password is accepted, because AUTH comes next. So is the error of a full
    /// master, which has a reserved place for a replica that goes on to introduce itself.
    /// </summary>
    public static string? RefusesPing(string line)
    {
        var isFine = line.StartsWith('+')
            || line.StartsWith("-NOAUTH", StringComparison.Ordinal)
            || line.StartsWith("-ERR max number of clients", StringComparison.Ordinal)
            || line.StartsWith("-NOPERM", StringComparison.Ordinal)
            || line.StartsWith("-ERR operation not permitted", StringComparison.Ordinal);
        return isFine ? null : $"Error reply to PING from master: '{line}'";
    }

    private void Add(IBufferWriter<byte> output, params ReadOnlySpan<string> arguments)
    {
        _awaited.Enqueue(arguments[0]);
        RequestWriter.Write(output, arguments);
    }

    private static ReadOnlyMemory<byte> Encode(params ReadOnlySpan<string> arguments)
    {
        var output = new ArrayBufferWriter<byte>(64);
        RequestWriter.Write(output, arguments);
        return output.WrittenMemory;
    }
}
