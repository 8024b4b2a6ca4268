using AkkaKv.Protocol;

namespace AkkaKv.Commands.Migrations;

/// <summary>
/// Keys on their way to another server (MIGRATE): the host sends <see cref="Request"/> to the target and reads one reply for each command in it, while the engine
/// serves others. Its result comes back through <see cref="Host.HostEvents.EndMigration"/>.
/// </summary>
public sealed class Migration
{
    internal Migration(MigrationTarget target, int databaseIndex, bool keepsKeys, IReadOnlyList<MigratingKey> keys, OutputBuffer request, int preliminaries)
    {
        Target = target;
        DatabaseIndex = databaseIndex;
        KeepsKeys = keepsKeys;
        Keys = keys;
        Request = request;
        Preliminaries = preliminaries;
    }

    /// <summary>Where to.</summary>
    public MigrationTarget Target { get; }

    /// <summary>The commands to send: AUTH where it is needed, SELECT, then one RESTORE for each key.</summary>
    public OutputBuffer Request { get; }

    /// <summary>How many replies the target owes.</summary>
    public int ReplyCount => Preliminaries + Keys.Count;

    /// <summary>How many of the replies stand before those of the keys.</summary>
    public int Preliminaries { get; }

    /// <summary>What to send if the target cannot read the hashes whose fields expire; null: there are none.</summary>
    public ValkeyRetry? Retry { get; internal init; }

    /// <summary>The database of the keys.</summary>
    internal int DatabaseIndex { get; }

    /// <summary>COPY: the keys stay here, too.</summary>
    internal bool KeepsKeys { get; }

    internal IReadOnlyList<MigratingKey> Keys { get; }
}

/// <summary>A second request of a migration, with the hashes whose fields expire in Valkey's form. No payload of such a hash suits both Redis and Valkey.</summary>
/// <param name="Request">The preliminaries again, then one RESTORE for each of these hashes.</param>
/// <param name="Replies">For each of them, the index of its reply to the first request.</param>
public sealed record ValkeyRetry(byte[] Request, IReadOnlyList<int> Replies);

/// <summary>Where keys migrate to.</summary>
/// <param name="Host">A name or an address.</param>
/// <param name="Port">The port.</param>
/// <param name="TimeoutMs">The longest that nothing may happen, in milliseconds: connecting, sending a piece, waiting for a reply.</param>
public sealed record MigrationTarget(string Host, int Port, long TimeoutMs);

/// <summary>What came of a migration.</summary>
/// <param name="Replies">The first lines of the replies that came, without the line end.</param>
/// <param name="Failure">Why no more came.</param>
public sealed record MigrationResult(IReadOnlyList<string> Replies, MigrationFailure Failure);

/// <summary>Why a migration ended early.</summary>
public enum MigrationFailure
{
    /// <summary>It did not.</summary>
    None,

    /// <summary>There is no such host, or it did not answer in time.</summary>
    Connecting,

    /// <summary>The target refused the connection, closed it or took no more.</summary>
    Writing,

    /// <summary>The target did not reply in time, closed the connection, or replied what is no reply.</summary>
    Reading,
}

/// <summary>A key that migrates.</summary>
internal sealed class MigratingKey(byte[] name)
{
    public byte[] Name { get; } = name;

    /// <summary>It was changed after its value was taken, by something that does not name its keys: the target has an old value.</summary>
    public bool IsChanged { get; set; }
}
