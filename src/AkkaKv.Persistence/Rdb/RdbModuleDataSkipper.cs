using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Skips a module's data one part at a time. Each part names its kind, and an end marker closes the data.</summary>
internal sealed class RdbModuleDataSkipper(RdbLimits limits)
{
    private const int ClassSize = 4;

    private readonly RdbStringReader _strings = new(limits);
    private ulong _classes;
    private bool _awaitsClass;

    /// <summary>Whether more parts of the current module's data are still to be read.</summary>
    public bool IsInside { get; private set; }

    /// <summary>If set, collects the parts of the module's data instead of discarding them. Set it after beginning the module's data.</summary>
    public RdbModuleFieldBuffer? Kept { get; set; }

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

    /// <summary>Begins to skip the module data that form a key's value.</summary>
    public void BeginValue() => IsInside = true;

    /// <summary>Reads how many classes of module metadata a key has. Each class has a name, followed by parts like other module data.</summary>
    public bool TryBeginKeyMetadata(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out _classes))
        {
            return false;
        }

        IsInside = _awaitsClass = _classes > 0;
        return true;
    }

    /// <summary>Skips the next part of a module's data.</summary>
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
            Kept?.Add(kind, bits, text);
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
