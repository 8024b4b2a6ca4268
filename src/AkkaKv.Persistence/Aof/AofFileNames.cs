using System.Globalization;

namespace AkkaKv.Persistence.Aof;

/// <summary>The names of the files of an append-only file, as Redis 7 forms them.</summary>
/// <param name="baseName">The common prefix of the file names (<c>appendfilename</c>).</param>
public sealed class AofFileNames(string baseName)
{
    /// <summary>The name prefix of unfinished files, which are never in a manifest.</summary>
    public const string TemporaryPrefix = "temp-";

    /// <summary>The file name of the append-only file's manifest.</summary>
    public string Manifest => $"{baseName}.manifest";

    /// <summary>The name of the manifest while it is being written.</summary>
    public string TemporaryManifest => TemporaryPrefix + Manifest;

    /// <summary>The name of the single append-only file that Redis used before version 7.</summary>
    public string Single => baseName;

    /// <summary>The name of a base file, which is an RDB snapshot.</summary>
    public string Base(long sequence) => string.Create(CultureInfo.InvariantCulture, $"{baseName}.{sequence}.base.rdb");

    /// <summary>The name of an increment file, which holds logged commands.</summary>
    public string Increment(long sequence) => string.Create(CultureInfo.InvariantCulture, $"{baseName}.{sequence}.incr.aof");

    /// <summary>The temporary name of an incremental AOF file whose base snapshot has not been written yet.</summary>
    public string TemporaryIncrement => $"{TemporaryPrefix}{baseName}.incr";

    /// <summary>Whether a file name belongs to an unfinished part of the append-only file, which can be deleted.</summary>
    public bool IsLeftover(string name) =>
        name.StartsWith(TemporaryPrefix + baseName + ".", StringComparison.Ordinal)
        || (name.StartsWith(baseName + ".", StringComparison.Ordinal) && name.EndsWith(UnfinishedBaseSuffix, StringComparison.Ordinal));

    /// <summary>The name suffix that a base file has until it is complete.</summary>
    public const string UnfinishedBaseSuffix = ".new";
}
