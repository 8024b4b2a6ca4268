using System.Buffers.Binary;
using System.Security.Cryptography;
using AkkaKv.Platform;
using Google.Protobuf;

namespace AkkaKv.Cluster.Catalog;

/// <summary>A process's copy of the catalog, which only the file's owner may read. One thread at a time uses it.</summary>
/// <remarks>
/// The file is a sequence of <see cref="CatalogFileRecord"/>s, each after its length (4 bytes, little-endian), the complement of that length, and the first
/// 8 bytes of its SHA-256. The first has the whole catalog, and each later one a difference, so that a change costs one small write. A process begins with
/// a new file, and does so again when the differences outgrow the first record.
/// </remarks>
/// <param name="disk">The disk that holds the file.</param>
/// <param name="directory">The process's directory.</param>
/// <param name="name">The file's name.</param>
public sealed class CatalogFile(IDisk disk, string directory, string name)
{
    /// <summary>The name of a data node's file.</summary>
    public const string DataNodeName = "catalog";

    /// <summary>The name of a sentinel's file.</summary>
    public const string SentinelName = "sentinel-catalog";

    private const int HeaderBytes = 16;
    private const int DifferencesMinBytes = 64 * 1024;

    private readonly StateFile _file = new(disk, directory, name);
    private ClusterCatalog? _written;

    /// <summary>The file's length; 0 if its end is not known to be intact.</summary>
    private long _length;
    private long _lengthMax;

    /// <summary>The file's path.</summary>
    public string FilePath => _file.FilePath;

    /// <summary>Reads the last record and its catalog. A file that is missing or unusable counts as a lost disk, and gives an empty record.</summary>
    public (ClusterCatalog? Catalog, CatalogFileRecord Record) Read(ILog log)
    {
        try
        {
            return _file.Read() is { } bytes ? Decode(bytes) : (null, new CatalogFileRecord());
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or FormatException)
        {
            log.Warning("{0} cannot be read, so this process fetches the catalog from the cluster: {1}", FilePath, problem.Message);
            return (null, new CatalogFileRecord());
        }
    }

    /// <summary>Durably stores a catalog with the other fields of a record. Throws what <see cref="IDisk"/> throws.</summary>
    public void Write(ClusterCatalog? catalog, CatalogFileRecord record)
    {
        // After a failure the next write begins a new file.
        var (length, appends) = (_length, _length > 0 && _length < _lengthMax && _file.Exists);
        _length = 0;
        record.Catalog = catalog is null ? null : CatalogEncoding.Encode(catalog, appends ? _written : null);
        var bytes = Frame(record.ToByteArray());
        if (appends)
        {
            using var file = disk.Open(FilePath, FileMode.Open, FileAccess.Write);
            file.Write(bytes, length);
            file.Sync();
        }
        else
        {
            _file.Write(bytes);
            (length, _lengthMax) = (0, bytes.Length + Math.Max(bytes.Length, DifferencesMinBytes));
        }

        (_written, _length) = (catalog, length + bytes.Length);
    }

    /// <exception cref="FormatException">The file is damaged.</exception>
    internal static (ClusterCatalog? Catalog, CatalogFileRecord Record) Decode(ReadOnlySpan<byte> bytes)
    {
        (ClusterCatalog? Catalog, CatalogFileRecord? Record) last = (null, null);
        for (; LengthOfRecord(bytes) is >= 0 and var length; bytes = bytes[(HeaderBytes + length)..])
        {
            var record = CatalogFileRecord.Parser.ParseFrom(bytes.Slice(HeaderBytes, length));
            last = (record.Catalog is null ? null : CatalogEncoding.Decode(record.Catalog, last.Catalog) ?? throw Damaged(), record);
        }

        // A crash can tear only the last record, on which nothing relies yet. Before an intact record, the same bytes mean that a promise may be lost.
        for (; !bytes.IsEmpty; bytes = bytes[1..])
        {
            if (LengthOfRecord(bytes) >= 0)
            {
                throw Damaged();
            }
        }

        return (last.Catalog, last.Record ?? throw Damaged());

        static FormatException Damaged() => new("it is damaged, or from a newer release");
    }

    /// <summary>The length of the intact record with which the bytes begin; -1 if there is none.</summary>
    private static int LengthOfRecord(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeaderBytes && BinaryPrimitives.ReadInt32LittleEndian(bytes) is >= 0 and var length
            && BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]) == ~length && length <= bytes.Length - HeaderBytes
            && SHA256.HashData(bytes.Slice(HeaderBytes, length)).AsSpan().StartsWith(bytes[8..HeaderBytes])
            ? length
            : -1;

    private static byte[] Frame(byte[] record)
    {
        byte[] bytes = [.. new byte[8], .. SHA256.HashData(record).AsSpan(0, 8), .. record];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, record.Length);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(4), ~record.Length);
        return bytes;
    }
}
