using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>Saves and restores the elements of a vector set.</summary>
/// <remarks>The graph is repaired as after VADD or VREM, so some links differ afterwards. Exact links would need a copy of the whole set.</remarks>
internal static unsafe class VectorSetUndo
{
    private const byte Missing = 0;
    private const byte Element = 1;
    private const byte Attributes = 2;

    /// <summary>The default of VADD.</summary>
    private const int Effort = 200;

    public static void SaveElement(this UndoLog undo, VectorSetHeader* set, ReadOnlySpan<byte> name)
    {
        if (new VectorSetView(set).TryFind(name, out var element))
        {
            undo.SaveAttributes(set, element);
            undo.AddPart(Element, new Before(set->Insertions, element.Node->Scale), name, element.Stored);
        }
        else
        {
            undo.AddPart(Missing, new Before(set->Insertions, Scale: default), name);
        }
    }

    public static void SaveAttributes(this UndoLog undo, VectorSetHeader* set, VectorElement element) =>
        undo.AddPart(Attributes, new Before(set->Insertions, Scale: default), element.Name, element.Attributes);

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var (set, before) = (database.EditVectorSet(entry), record.State<Before>());
        switch (record.Operation)
        {
            case Missing:
                set.Remove(record.Name);
                break;
            case Element:
                set.AddEncoded(record.Name, record.Bytes, before.Scale, Effort, attributes: default);
                break;
            default:
                set.SetAttributes(record.Name, record.Bytes);
                break;
        }

        VectorSetHeader.Of(entry.Block)->Insertions = before.Insertions;
    }

    private readonly record struct Before(long Insertions, VectorScaleFactors Scale);
}
