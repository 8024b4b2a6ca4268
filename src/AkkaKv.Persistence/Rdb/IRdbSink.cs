using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Receives the records of an RDB in file order. Spans are valid during the call only. A sink refuses a record by throwing
/// <see cref="RdbRefusedException"/>; the reader adds the offset.
/// </summary>
public interface IRdbSink : IRdbValueSink
{
    /// <summary>Collects the file's search indexes. If null, the data of search modules are skipped like those of any other module.</summary>
    SavedIndexes? Indexes => null;

    /// <summary>Receives an auxiliary field of the RDB: redis-ver, ctime, repl-id, repl-offset, repl-stream-db, … Unknown fields are to be ignored.</summary>
    void OnAux(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value);

    /// <summary>Receives one of <see cref="RdbPreamble.Records"/>. A sink that only reads keys has no use for them.</summary>
    void OnRecord(StreamRecord record)
    {
    }

    /// <summary>Selects the database of the keys that follow. Keys before the first selection belong to database 0.</summary>
    void OnSelectDatabase(int index);

    /// <summary>
    /// The number of keys, and of keys with an expiry, that the file declares for the database. This is an untrusted hint: a sink must not allocate memory in
    /// proportion to it.
    /// </summary>
    void OnResize(long keyCount, long expiringCount);

    /// <summary>A hint for prefetching: the given key will be read from the RDB soon, unless the file is damaged.</summary>
    void OnKeyAhead(ReadOnlySpan<byte> key)
    {
    }

    /// <summary>The source text of a library of functions.</summary>
    void OnFunctionLibrary(ReadOnlySpan<byte> source);

    /// <summary>The file holds module data that belong to no key, and they have been skipped.</summary>
    /// <param name="module">The name of the module's type, for example "graphdata".</param>
    void OnModuleSkipped(string module);
}

/// <summary>The metadata of a key in an RDB: its expiry and its LRU or LFU data.</summary>
/// <param name="ExpireAtMs">The key's expiry in Unix milliseconds, or <see cref="RdbKeyMetadata.None"/>.</param>
/// <param name="IdleSeconds">Seconds since the last access (written under an LRU policy), or <see cref="RdbKeyMetadata.None"/>.</param>
/// <param name="Frequency">The logarithmic access counter 0-255 (written under an LFU policy), or <see cref="RdbKeyMetadata.None"/>.</param>
public readonly record struct RdbKeyMetadata(long ExpireAtMs, long IdleSeconds, int Frequency)
{
    public const int None = -1;

    /// <summary>The metadata of a key that has no expiry and no LRU or LFU data.</summary>
    public static RdbKeyMetadata Plain => new(None, None, None);
}

/// <summary>
/// Thrown by a sink that cannot accept a record, for example because the server has fewer databases, and by the decoders for a damaged record.
/// </summary>
public class RdbRefusedException(string problem) : Exception(problem)
{
    /// <inheritdoc cref="RdbFormatException.IsUnsupported"/>
    public bool IsUnsupported { get; init; }

    /// <inheritdoc cref="RdbFormatException.Remedy"/>
    public string? Remedy { get; init; }
}

/// <summary>Thrown when RDB data hold a type that this release does not know. The file's format version indicates which server can read it.</summary>
public sealed class RdbUnknownTypeException(string problem) : RdbRefusedException(problem)
{
    /// <summary>A changed byte can look like a type of a newer server.</summary>
    internal const string RemedyForNewerFile =
        "If a newer server wrote the file, delete or convert the key there, and save the file again. Otherwise the file is damaged: restore a backup.";
}

/// <summary>Thrown for a sound value that needs a feature which AkkaKv lacks.</summary>
public sealed class RdbMissingFeatureException : RdbRefusedException
{
    internal const string ConvertKey = "This version of AkkaKv lacks that feature. "
        + "Delete or convert such keys at the server that wrote the file, and save the file again.";

    /// <param name="key">The value's key.</param>
    /// <param name="feature">What the value is or has, as the rest of a sentence about the key.</param>
    public RdbMissingFeatureException(ReadOnlySpan<byte> key, string feature)
        : base(Describe(key, feature)) => (Feature, IsUnsupported, Remedy) = (feature, true, ConvertKey);

    /// <summary>What the value is or has, as the rest of a sentence about the key.</summary>
    public string Feature { get; }

    /// <summary>The refusal's text.</summary>
    public static string Describe(ReadOnlySpan<byte> key, string feature) => $"the key {IncompatibleKey.Quote(key)} {feature}, which cannot be loaded";
}
