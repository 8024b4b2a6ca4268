namespace AkkaKv.Commands.Migrations;

/// <summary>The error replies of MIGRATE, with Redis's texts where Redis has the same failure.</summary>
internal static class MigrationErrors
{
    /// <summary>A key was changed during the transfer by a command that does not name its keys.</summary>
    public static ReadOnlySpan<byte> Changed =>
        "ERR a key was changed during MIGRATE by a script or a keyspace-wide command: the target has the old value, and the key was kept here"u8;

    /// <summary>The server gives up its role of master.</summary>
    public static ReadOnlySpan<byte> FailsOver => "ERR a failover began while the keys migrated: the target has them, and they are still here"u8;

    /// <summary>The connection to the target failed.</summary>
    public static ReadOnlySpan<byte> Of(MigrationFailure failure) => failure switch
    {
        MigrationFailure.Connecting => "IOERR error or timeout connecting to the client"u8,
        MigrationFailure.Writing => "IOERR error or timeout writing to target instance"u8,
        _ => "IOERR error or timeout reading to target instance"u8,
    };
}
