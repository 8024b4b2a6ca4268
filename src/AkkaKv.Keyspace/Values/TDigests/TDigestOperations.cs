using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Keyspace.Values.TDigests;

/// <summary>The operations of t-digests.</summary>
internal sealed class TDigestOperations() : ModuleOperations("TDIS-TYPE", version: 0)
{
    public override DataType Type => DataType.TDigest;

    public override void Load(Database database, ReadOnlySpan<byte> key, ModuleFields fields) => throw new InvalidDataException("the type has no commands");

    internal override void Digest(Entry entry, ref ValueDigest digest) => throw new NotSupportedException();

    protected override void SaveFields(Entry entry, ModuleFieldWriter fields) => throw new NotSupportedException();
}
