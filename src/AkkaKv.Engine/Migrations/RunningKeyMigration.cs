using AkkaKv.Protocol;

namespace AkkaKv.Engine.Migrations;

/// <summary>
/// One MIGRATE in progress. The host sends <see cref="Request"/> to the target and reads one reply per command, while the engine serves other clients. The
/// result comes back through <see cref="Host.EngineHostEventHandler.EndMigration"/>.
/// </summary>
public sealed class RunningKeyMigration
{
    internal RunningKeyMigration(
        MigrationTarget target, int databaseIndex, bool keepsKeys, IReadOnlyList<MigratingKey> keys, OutputBuffer request, int preliminaries)
    {
        Target = target;
        DatabaseIndex = databaseIndex;
        KeepsKeys = keepsKeys;
        Keys = keys;
        Request = request;
        SetupReplyCount = preliminaries;
    }

    /// <summary>The server that MIGRATE sends the keys to.</summary>
    public MigrationTarget Target { get; }

    /// <summary>The commands to send: AUTH where it is needed, SELECT, then one RESTORE for each key.</summary>
    public OutputBuffer Request { get; }

    /// <summary>The number of replies that MIGRATE expects from the target server.</summary>
    public int ReplyCount => SetupReplyCount + Keys.Count;

    /// <summary>The number of replies from MIGRATE's target to AUTH and SELECT, which come before the replies to the RESTORE commands.</summary>
    public int SetupReplyCount { get; }

    /// <summary>
    /// A second MIGRATE request, sent if the target server rejects the format of hashes with expiring fields; null if no such hashes are migrated.
    /// </summary>
    public ValkeyMigrationRetry? Retry { get; internal init; }

    /// <summary>Replaces <see cref="Request"/> if the target is Redis 8.8 or Valkey 9.1; null if all servers read the keys in the same form.</summary>
    public byte[]? CompactRequest { get; internal init; }

    /// <summary>The number of the local database that holds the migrating keys.</summary>
    internal int DatabaseIndex { get; }

    /// <summary>Whether the migrated keys also stay on this server (MIGRATE's COPY option).</summary>
    internal bool KeepsKeys { get; }

    internal IReadOnlyList<MigratingKey> Keys { get; }
}

/// <summary>
/// A second MIGRATE request that resends the hashes with expiring fields in Valkey's format. Redis and Valkey have no common format for such hashes.
/// </summary>
/// <param name="Request">The commands of the retry: AUTH and SELECT again, then one RESTORE for each hash with expiring fields.</param>
/// <param name="Replies">For each hash that is sent again, the position of its RESTORE reply among the replies to the first attempt.</param>
public sealed record ValkeyMigrationRetry(byte[] Request, IReadOnlyList<int> Replies);

/// <summary>The target server of a MIGRATE.</summary>
/// <param name="Host">The host name or address of MIGRATE's target.</param>
/// <param name="Port">The port of MIGRATE's target.</param>
/// <param name="TimeoutMs">The timeout for each step, in milliseconds: connecting, sending a piece, waiting for a reply.</param>
public sealed record MigrationTarget(string Host, int Port, long TimeoutMs);

/// <summary>The result of a migration.</summary>
/// <param name="Replies">The first line of each reply from MIGRATE's target, without the line end.</param>
/// <param name="Failure">Why MIGRATE ended before all replies from the target server had arrived, if it did.</param>
public sealed record MigrationResult(IReadOnlyList<string> Replies, MigrationFailure Failure);

/// <summary>Why a migration ended early.</summary>
public enum MigrationFailure
{
    /// <summary>The migration did not fail.</summary>
    None,

    /// <summary>The target host does not exist, or did not accept the connection in time.</summary>
    Connecting,

    /// <summary>The target refused the connection, closed it or stopped reading.</summary>
    Writing,

    /// <summary>The target did not reply in time, closed the connection, or sent an invalid reply.</summary>
    Reading,
}

/// <summary>A key that MIGRATE is sending to another server.</summary>
internal sealed class MigratingKey(byte[] name)
{
    public byte[] Name { get; } = name;

    /// <summary>
    /// Whether the key was changed after MIGRATE sent it, so that the target server has an outdated value. Only a command that does not name its keys can cause
    /// this.
    /// </summary>
    public bool IsChanged { get; set; }
}
