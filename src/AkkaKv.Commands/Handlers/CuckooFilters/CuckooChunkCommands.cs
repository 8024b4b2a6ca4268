using System.Runtime.InteropServices;
using AkkaKv.Commands.Handlers.Filters;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.CuckooFilters;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.CuckooFilters;

/// <summary>CF.SCANDUMP and CF.LOADCHUNK, which export and import a cuckoo filter in chunks: first its header, then its buckets.</summary>
internal static class CuckooChunkCommands
{
    private static ReadOnlySpan<byte> InvalidPosition => "Invalid position"u8;

    /// <summary>Runs CF.SCANDUMP. As in Redis, an empty cuckoo filter returns no chunks, not even its header.</summary>
    public static void ScanDump(CommandContext context)
    {
        if (!DecimalNumber.TryParse(context.Args[2], out long position) || position < 0)
        {
            context.Reply.Error(InvalidPosition);
            return;
        }

        if (!ProbabilisticFilterHelpers.TryReadExisting(context, ModuleTypes.Cuckoo, out KeyValueEntry entry))
        {
            return;
        }

        CuckooView filter = entry.ReadCuckoo();
        CuckooScanDumpHeader header = filter.Header;
        if (header.Items == 0 || position > filter.DataBytes)
        {
            context.Reply.Array(2);
            context.Reply.Integer(0);
            context.Reply.NullBulk();
        }
        else if (position == 0)
        {
            ProbabilisticFilterHelpers.ReplyHeader(context, MemoryMarshal.AsBytes(new ReadOnlySpan<CuckooScanDumpHeader>(in header)));
        }
        else
        {
            ProbabilisticFilterHelpers.ReplyChunk(context, position, filter.DataFrom(position - 1));
        }
    }

    public static void LoadChunk(CommandContext context)
    {
        if (!DecimalNumber.TryParse(context.Args[2], out long position) || position == 0)
        {
            context.Reply.Error(InvalidPosition);
        }
        else if (position == 1 ? TryCreate(context) : TryOverwrite(context, position))
        {
            context.SignalModified(context.Args[1]);
            context.Reply.Ok();
        }
    }

    private static bool TryCreate(CommandContext context)
    {
        if (!ProbabilisticFilterHelpers.IsKeyFree(context, ModuleTypes.Cuckoo))
        {
            return false;
        }

        if (context.Args[3].Length != CuckooScanDumpHeader.Length)
        {
            return context.Refuse("Invalid header"u8);
        }

        var header = MemoryMarshal.Read<CuckooScanDumpHeader>(context.Args[3]);
        long bytes = header.Measure();
        if (bytes < 0)
        {
            return context.Refuse("Couldn't create filter!"u8);
        }

        if (!LargeAllocationCheck.Allows(context, bytes))
        {
            return false;
        }

        context.Database.CreateCuckoo(context.Args[1], header);
        return true;
    }

    private static bool TryOverwrite(CommandContext context, long position)
    {
        if (!context.TryWrite(context.Args[1], ModuleTypes.Cuckoo, out KeyValueEntry entry))
        {
            return false;
        }

        if (!entry.Exists)
        {
            return context.Refuse(ProbabilisticFilterHelpers.NotFound);
        }

        ReadOnlySpan<byte> chunk = context.Args[3];
        long offset = position - 1 - chunk.Length;
        if (chunk.IsEmpty || position < 0 || entry.ReadCuckoo().DataFrom(offset).Length < chunk.Length)
        {
            return context.Refuse("Couldn't load chunk!"u8);
        }

        context.Database.EditCuckoo(entry).Overwrite(offset, chunk);
        return true;
    }
}
