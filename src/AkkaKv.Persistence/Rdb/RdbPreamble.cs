using System.Globalization;
using System.Text;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Persistence.Rdb;

/// <summary>The auxiliary fields at the beginning of an RDB, which describe the server that wrote it. They are written in the same order as in Redis.</summary>
/// <param name="ServerVersion">redis-ver: the version of Redis whose format and commands this server has.</param>
/// <param name="CreatedAtSeconds">The RDB's creation time (ctime), in Unix seconds.</param>
/// <param name="UsedMemory">used-mem: memory taken by the data, in bytes.</param>
/// <param name="Replication">The replication position of the data; null if they have none.</param>
public sealed record RdbPreamble(string ServerVersion, long CreatedAtSeconds, long UsedMemory, RdbReplicationPosition? Replication)
{
    /// <summary>The version of Redis whose RDB format is written.</summary>
    public const string CompatibleVersion = "7.0.15";

    internal const int LostWriteLengthMax = 2_048;

    /// <summary>The name of the auxiliary field that is written for each of the <see cref="LostWrites"/>.</summary>
    internal static ReadOnlySpan<byte> LostWriteName => "akkakv-lost-write"u8;

    /// <summary>
    /// The name of the RDB's auxiliary field with the hash seed, as 16 hexadecimal digits. A node that adopts the seed can continue the clients' SCAN cursors.
    /// </summary>
    internal static ReadOnlySpan<byte> HashSeedName => "akkakv-hash-seed"u8;

    /// <summary>The name of the RDB's auxiliary field that lists the <see cref="QuorumMembers"/>, separated by commas.</summary>
    internal static ReadOnlySpan<byte> QuorumMembersName => "akkakv-quorum-members"u8;

    /// <summary>The name of the auxiliary field that is written for each of the <see cref="Records"/>.</summary>
    internal static ReadOnlySpan<byte> RecordName => "akkakv-record"u8;

    /// <summary>The records that rebuild the state that the stream's records had built when the snapshot began.</summary>
    public IReadOnlyList<StreamRecord> Records { get; init; } = [];

    /// <summary>
    /// In a snapshot for replicas, the members of the shard's quorum; otherwise empty. A replica needs them here, because it does not receive the earlier
    /// membership changes in the replication stream.
    /// </summary>
    public IReadOnlyList<string> QuorumMembers { get; init; } = [];

    /// <summary>In a snapshot that a replica sends, what it lacks of its master's data. The receiver has the same offset, and lacks the same.</summary>
    public IReadOnlyList<string> LostWrites { get; init; } = [];

    /// <summary>The texts of the server's libraries of functions.</summary>
    public IReadOnlyList<byte[]> FunctionLibraries { get; init; } = [];

    /// <summary>The commands that recreate the server's search indexes and their aliases.</summary>
    public IReadOnlyList<byte[][]> IndexDefinitions { get; init; } = [];

    /// <summary>Whether this RDB is the base of an append-only file, so that commands follow it.</summary>
    public bool IsAofBase { get; init; }

    internal void WriteTo(RdbWriter writer, ulong hashSeed, bool isForValkey)
    {
        writer.Header(isForValkey);
        writer.Aux("redis-ver"u8, Encoding.ASCII.GetBytes(ServerVersion));
        writer.Aux("redis-bits"u8, 64);
        writer.Aux("ctime"u8, CreatedAtSeconds);
        writer.Aux("used-mem"u8, UsedMemory);
        if (Replication is { } replication)
        {
            writer.Aux("repl-stream-db"u8, replication.StreamDatabase);
            writer.Aux("repl-id"u8, Encoding.ASCII.GetBytes(replication.Id));
            writer.Aux("repl-offset"u8, replication.Offset);
        }

        writer.Aux("aof-base"u8, IsAofBase ? 1 : 0);

        // The hash seed field is specific to AkkaKv. It is safe to write, because Redis and older AkkaKv releases ignore it.
        writer.Aux(HashSeedName, Encoding.ASCII.GetBytes(hashSeed.ToString("x16", CultureInfo.InvariantCulture)));
        if (QuorumMembers.Count > 0)
        {
            writer.Aux(QuorumMembersName, Encoding.UTF8.GetBytes(string.Join(',', QuorumMembers)));
        }

        if (IndexDefinitions.Count > 0)
        {
            writer.Aux(SavedIndexes.AuxName, IndexDefinitionsPayload.Create(IndexDefinitions));
        }

        foreach (var loss in LostWrites)
        {
            writer.Aux(LostWriteName, Encoding.UTF8.GetBytes(loss));
        }

        foreach (var record in Records)
        {
            writer.Aux(RecordName, record.ToByteArray());
        }

        foreach (var library in FunctionLibraries)
        {
            writer.FunctionLibrary(library);
        }
    }
}

/// <summary>The replication position of the data in an RDB.</summary>
/// <param name="StreamDatabase">The database that the replication stream has selected at this offset.</param>
/// <param name="Id">The replication id, 40 hexadecimal digits.</param>
/// <param name="Offset">The replication offset.</param>
public sealed record RdbReplicationPosition(int StreamDatabase, string Id, long Offset);
