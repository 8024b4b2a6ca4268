using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.CuckooFilters;

/// <summary>The operations of cuckoo filters.</summary>
internal sealed class CuckooOperations() : ModuleOperations("MBbloomCF", version: 4)
{
    public override DataType Type => DataType.Cuckoo;

    public override void Load(Database database, ReadOnlySpan<byte> key, ModuleFields fields) => throw new InvalidDataException("the type has no commands");

    internal override void Digest(Entry entry, ref ValueDigest digest) => throw new NotSupportedException();

    protected override void SaveFields(Entry entry, ModuleFieldWriter fields) => throw new NotSupportedException();
}
