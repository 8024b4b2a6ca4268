using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Skips a Redis module's data in an RDB, one field at a time. Each field begins with its type, and an end marker follows the last field.</summary>
internal sealed class RdbModuleDataSkipper(RdbLimits limits)
{
    private const int ClassSize = 4;

    private readonly RdbStringReader _strings = new(limits);
    private ulong _classes;
    private bool _awaitsClass;

    /// <summary>Whether the RDB reader is in the middle of a Redis module's data, with more fields still to read.</summary>
    public bool IsInside { get; private set; }

    /// <summary>
    /// If not null, this buffer receives the fields of a Redis module's RDB data, which are otherwise discarded. Set it after the module's data have been
    /// opened for reading.
    /// </summary>
    public RdbModuleFieldBuffer? CapturedFields { get; set; }

    /// <summary>
    /// Reads the header of a module's auxiliary data in an RDB: the module id, and the field that says whether the data were saved before or after the keys.
    /// </summary>
    public bool TryBegin(ref RdbCursor cursor, out ulong id)
    {
        if (!cursor.TryNumber(out id) || !cursor.TryNumber(out var kind) || !cursor.TryNumber(out _))
        {
            return false;
        }

        if (kind != (ulong)ModuleFieldKind.Unsigned)
        {
            throw new RdbRefusedException("data of a module that do not say when they were written");
        }

        IsInside = true;
        return true;
    }

    /// <summary>
    /// Reads from the RDB how many module metadata entries a key has. Each entry is a metadata class name followed by fields in the usual module data format.
    /// </summary>
    public bool TryBeginKeyMetadata(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out _classes))
        {
            return false;
        }

        IsInside = _awaitsClass = _classes > 0;
        return true;
    }

    /// <summary>Skips the next field of a Redis module's data in the RDB.</summary>
    public bool TryContinue(ref RdbCursor cursor)
    {
        if (_awaitsClass)
        {
            if (!cursor.TryBytes(ClassSize, out _))
            {
                return false;
            }

            _awaitsClass = false;
            return true;
        }

        if (!ModuleValueReader.TryField(ref cursor, _strings, out var kind, out var bits, out var text))
        {
            return false;
        }

        if (kind != ModuleFieldKind.End)
        {
            CapturedFields?.Add(kind, bits, text);
            return true;
        }

        if (_classes > 0)
        {
            _classes--;
        }

        IsInside = _awaitsClass = _classes > 0;
        return true;
    }
}
