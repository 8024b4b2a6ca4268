namespace AkkaKv.Engine.Migrations;

/// <summary>The error replies of MIGRATE, with Redis's texts where Redis has the same failure.</summary>
internal static class MigrationErrors
{
    /// <summary>MIGRATE's error when a command that does not name its keys changed a key during the transfer.</summary>
    public static ReadOnlySpan<byte> Changed =>
        "ERR a key was changed during MIGRATE by a script or a keyspace-wide command: the target has the old value, and the key was kept here"u8;

    /// <summary>MIGRATE's error when a failover began during the transfer.</summary>
    public static ReadOnlySpan<byte> FailoverStarted => "ERR a failover began while the keys migrated: the target has them, and they are still here"u8;

    /// <summary>MIGRATE's error for a failed connection to the target.</summary>
    public static ReadOnlySpan<byte> Of(MigrationFailure failure) => failure switch
    {
        MigrationFailure.Connecting => "IOERR error or timeout connecting to the client"u8,
        MigrationFailure.Writing => "IOERR error or timeout writing to target instance"u8,
        _ => "IOERR error or timeout reading to target instance"u8,
    };
}
