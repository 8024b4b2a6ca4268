using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HGETALL, HKEYS, HVALS and HSCAN: all fields of a hash.</summary>
internal static class WholeHashCommands
{
    /// <summary>HGETALL key: replies with a map of all fields and their values.</summary>
    public static void GetAll(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Map(0);
            return;
        }

        HashView hash = context.ReadHash(entry);
        context.Reply.Map(hash.Count);
        foreach (HashField field in hash)
        {
            context.Reply.Bulk(field.Name);
            context.Reply.Bulk(field.Value);
        }
    }

    /// <summary>HKEYS key.</summary>
    public static void Fields(CommandContext context)
    {
        if (!TryBeginArray(context, out HashView hash))
        {
            return;
        }

        foreach (HashField field in hash)
        {
            context.Reply.Bulk(field.Name);
        }
    }

    /// <summary>HVALS key.</summary>
    public static void Values(CommandContext context)
    {
        if (!TryBeginArray(context, out HashView hash))
        {
            return;
        }

        foreach (HashField field in hash)
        {
            context.Reply.Bulk(field.Value);
        }
    }

    /// <summary>HSCAN key cursor [MATCH pattern] [COUNT n] [NOVALUES].</summary>
    public static void Scan(CommandContext context)
    {
        CollectionScanState? scan = CollectionScanState.TryBegin(context, DataType.Hash, out ulong cursor, out KeyValueEntry entry);
        if (scan is null)
        {
            return;
        }

        HashView hash = context.ReadHash(entry);
        do
        {
            cursor = hash.Scan(cursor, ref scan, Write);
        }
        while (scan.ShouldContinue(cursor));
        scan.End(cursor);
    }

    private static bool TryBeginArray(CommandContext context, out HashView hash)
    {
        hash = default;
        if (!context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            return false;
        }

        if (!entry.Exists)
        {
            context.Reply.Array(0);
            return false;
        }

        hash = context.ReadHash(entry);
        context.Reply.Array(hash.Count);
        return true;
    }

    private static void Write(ref CollectionScanState scan, HashField field)
    {
        Span<byte> scratch = stackalloc byte[Keyspace.Values.CollectionElement.ScratchSize];
        if (scan.Matches(field.Name.AsBytes(scratch)))
        {
            scan.Reply.Bulk(field.Name);
            if (!scan.OmitsValues)
            {
                scan.Reply.Bulk(field.Value);
            }

            scan.Wrote(scan.OmitsValues ? 1 : 2);
        }
    }
}
