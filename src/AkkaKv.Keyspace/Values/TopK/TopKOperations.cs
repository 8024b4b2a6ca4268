using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.TopK;

/// <summary>The operations of top-k lists.</summary>
internal sealed class TopKOperations() : ModuleOperations("TopK-TYPE", version: 0)
{
    public override DataType Type => DataType.TopK;

    public override void Load(Database database, ReadOnlySpan<byte> key, ModuleFields fields) => throw new InvalidDataException("the type has no commands");

    internal override void Digest(Entry entry, ref ValueDigest digest) => throw new NotSupportedException();

    protected override void SaveFields(Entry entry, ModuleFieldWriter fields) => throw new NotSupportedException();
}
