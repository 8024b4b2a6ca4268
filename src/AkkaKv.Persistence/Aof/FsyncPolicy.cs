namespace AkkaKv.Persistence.Aof;

/// <summary><c>appendfsync</c>: when the append-only file is fsynced.</summary>
public enum FsyncPolicy
{
    /// <summary>Once a second.</summary>
    EverySecond,

    /// <summary>Before any reply is sent.</summary>
    Always,

    /// <summary>No explicit fsync: the operating system flushes the file when it chooses.</summary>
    No,
}
