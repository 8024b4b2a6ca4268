using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>Propagates a COPY as RESTORE if Redis cannot copy the value's type. A Redis replica would skip the COPY and still confirm it.</summary>
internal static class CopyAsRestorePropagation
{
    // The size limit for a value whose COPY is propagated as RESTORE. It is half the maximum argument length, because the serialized form can be larger than
    // the value.
    private const long ValueBytesMax = Database.MaxLength / 2;

    /// <summary>
    /// Serializes the source of a COPY if it must be propagated as RESTORE; otherwise the payload is empty. If the value is too large, writes the error and
    /// returns false.
    /// </summary>
    public static bool TryPrepare(CommandContext context, KeyValueEntry source, out ReadOnlyMemory<byte> payload)
    {
        payload = default;
        if (ValueTypeRegistry.Of(source.Type).IsCopiedByRedis || context.IsFromMaster)
        {
            return true;
        }

        if (source.MemoryUsage <= ValueBytesMax && (payload = DumpPayload.Create(source, compress: true)).Length <= Database.MaxLength)
        {
            return true;
        }

        return context.Refuse("ERR not supported for this module key: it has more than 256 MB"u8);
    }

    /// <summary>
    /// Propagates a completed COPY as a RESTORE of the serialized value. Does nothing if the payload is empty, which means that the COPY can be propagated as
    /// it is.
    /// </summary>
    public static void Propagate(CommandContext context, Database target, ReadOnlySpan<byte> key, ReadOnlySpan<byte> payload)
    {
        if (payload.IsEmpty)
        {
            return;
        }

        long expireAtMs = target.Find(key).ExpireAtMs;
        context.PropagateInstead(target, 6);
        context.PropagateArgument("RESTORE"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(expireAtMs == Database.NoExpiry ? 0 : expireAtMs);
        context.PropagateArgument(payload);
        context.PropagateArgument("REPLACE"u8);
        context.PropagateArgument("ABSTTL"u8);
    }
}
