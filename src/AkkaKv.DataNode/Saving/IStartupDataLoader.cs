using AkkaKv.Commands.Search;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Protocol.Records;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving;

/// <summary>Loads a node's data files at startup into a separate key store, and holds the result.</summary>
internal interface IStartupDataLoader : IDisposable
{
    /// <summary>The store with the keys loaded so far.</summary>
    KeyValueStore Store { get; }

    /// <summary>The progress of the load, for INFO. Safe from any thread.</summary>
    LoadingProgressInfo Facts { get; }

    /// <summary>The number of keys loaded from the data files.</summary>
    long KeyCount { get; }

    /// <summary>The number of keys that were not loaded because they had expired.</summary>
    long ExpiredCount { get; }

    /// <summary>The source code of the loaded function libraries.</summary>
    IReadOnlyList<byte[]> FunctionLibraries { get; }

    /// <summary>The records that rebuild the loaded state that is not a key.</summary>
    IReadOnlyList<StreamRecord> Records { get; }

    /// <summary>The search indexes defined in the loaded files.</summary>
    IndexDefinitionSet Indexes { get; }

    /// <summary>The replication id, offset and selected database that the loaded data correspond to; null if the files do not record them.</summary>
    (ReplicationId Id, long Offset, int StreamDatabase)? History { get; }

    /// <summary>Not null if the load failed because of a file's content, as opposed to a disk or permission error.</summary>
    DataFileFault? Fault { get; }

    /// <summary>Loads the data files on the calling thread. Returns an error text, or null.</summary>
    /// <exception cref="OperationCanceledException">The load was cancelled. The files are unchanged.</exception>
    string? Load(CancellationToken cancellation = default);
}
