using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Passes over what a module has written, a part at a time: parts name their kind, and the last one says that it is the last.</summary>
internal sealed class ModuleSkipper(RdbLimits limits)
{
    private const int ClassSize = 4;

    private readonly StringReader _strings = new(limits);
    private ulong _classes;
    private bool _awaitsClass;

    /// <summary>True while there are parts to come.</summary>
    public bool IsInside { get; private set; }

    /// <summary>Gets the parts instead, until they end. Set it after a beginning.</summary>
    public ModuleFields? Kept { get; set; }

    /// <summary>Reads which module's data follow and when the module wrote them.</summary>
    public bool TryBegin(ref RdbCursor cursor, out ulong id)
    {
        if (!cursor.TryNumber(out id) || !cursor.TryNumber(out var kind) || !cursor.TryNumber(out _))
            return false;
        if (kind != (ulong)ModuleFieldKind.Unsigned)
            throw new RdbRefusedException("data of a module that do not say when they were written");
        IsInside = true;
        return true;
    }

    /// <summary>The parts of a key's value follow.</summary>
    public void BeginValue() => IsInside = true;

    /// <summary>Reads of how many kinds the notes are that modules have made about a key; each has a name, and parts like other data.</summary>
    public bool TryBeginKeyMetadata(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out _classes))
            return false;
        IsInside = _awaitsClass = _classes > 0;
        return true;
    }

    /// <summary>Passes over the next part.</summary>
    public bool TryContinue(ref RdbCursor cursor)
    {
        if (_awaitsClass)
        {
            if (!cursor.TryBytes(ClassSize, out _))
                return false;
            _awaitsClass = false;
            return true;
        }

        if (!ModuleValueReader.TryField(ref cursor, _strings, out var kind, out var bits, out var text))
            return false;
        if (kind != ModuleFieldKind.End)
        {
            Kept?.Add(kind, bits, text);
            return true;
        }

        if (_classes > 0)
            _classes--;
        IsInside = _awaitsClass = _classes > 0;
        return true;
    }
}
