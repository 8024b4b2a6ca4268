using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Writes a hash with expiring fields in a form for servers that cannot read Redis 7.4's RDB encodings of it.</summary>
internal static class ExpiringHashWriter
{
    /// <summary>Valkey 9's RDB type for a hash with expiring fields: a count, then each field, its value and its expiry, which is -1 for none.</summary>
    public const byte ValkeyType = RdbValueType.HashMetadataOld;

    /// <summary>Writes a hash with expiring fields in Valkey 9's format, <see cref="ValkeyType"/>.</summary>
    public static void WriteForValkey(KeyValueEntry entry, IRdbValueOutput output) => Write(entry, output, withExpiries: true);

    /// <summary>Writes a part of a large hash in Valkey 9's format, <see cref="ValkeyType"/>.</summary>
    public static void WriteForValkey(in LargeValueSnapshotPart part, IRdbValueOutput output)
    {
        if (part.Kind == SnapshotPartKind.Start)
        {
            output.Number((ulong)part.Count);
        }
        else if (part.Kind == SnapshotPartKind.Element)
        {
            output.String(part.Element.Key);
            output.String(part.Element.Block.Value);
            output.Int64(part.Element.ExpireAtMs);
        }
    }

    /// <summary>Writes a hash without its field expiries, as <see cref="RdbValueType.Hash"/>.</summary>
    public static void WriteWithoutExpiries(KeyValueEntry entry, IRdbValueOutput output) => Write(entry, output, withExpiries: false);

    private static void Write(KeyValueEntry entry, IRdbValueOutput output, bool withExpiries)
    {
        var hash = new HashView(entry.Block, hasher: null);
        output.Number((ulong)hash.Count);
        foreach (var field in hash)
        {
            output.String(field.Name);
            output.String(field.Value);
            if (withExpiries)
            {
                output.Int64(field.ExpireAtMs);
            }
        }
    }
}
