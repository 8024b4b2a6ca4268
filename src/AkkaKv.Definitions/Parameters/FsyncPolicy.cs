namespace AkkaKv.Definitions.Parameters;

/// <summary><c>appendfsync</c>: when the append-only file is fsynced.</summary>
public enum FsyncPolicy
{
    /// <summary>Fsync the append-only file once a second.</summary>
    EverySecond,

    /// <summary>Fsync the append-only file before any reply is sent.</summary>
    Always,

    /// <summary>No explicit fsync: the operating system flushes the file when it chooses.</summary>
    No,
}
