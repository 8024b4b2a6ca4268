using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.Json;

/// <summary>The operations of JSON documents.</summary>
internal sealed class JsonOperations() : ModuleOperations("ReJSON-RL", version: 3)
{
    public override DataType Type => DataType.Json;

    public override void Load(Database database, ReadOnlySpan<byte> key, ModuleFields fields) => throw new InvalidDataException("the type has no commands");

    internal override void Digest(Entry entry, ref ValueDigest digest) => throw new NotSupportedException();

    protected override void SaveFields(Entry entry, ModuleFieldWriter fields) => throw new NotSupportedException();
}
