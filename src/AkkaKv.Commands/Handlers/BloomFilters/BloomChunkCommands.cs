using AkkaKv.Commands.Handlers.Filters;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.BloomFilters;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.BloomFilters;

/// <summary>Implements BF.SCANDUMP and BF.LOADCHUNK, which export and import a Bloom filter in pieces: first its header, then chunks of its bits.</summary>
internal static class BloomChunkCommands
{
    private const int HeaderOnStackMax = 4096;

    private static ReadOnlySpan<byte> BadData => "ERR received bad data"u8;

    public static void ScanDump(CommandContext context)
    {
        if (!ProbabilisticFilterHelpers.TryReadExisting(context, ModuleTypes.Bloom, out KeyValueEntry entry))
        {
            return;
        }

        BloomView filter = entry.ReadBloom();
        if (!DecimalNumber.TryParse(context.Args[2], out long position))
        {
            context.Reply.Error("Second argument must be numeric"u8);
        }
        else if (position == 0)
        {
            int length = filter.HeaderLength;
            Span<byte> header = length <= HeaderOnStackMax ? stackalloc byte[length] : new byte[length];
            filter.WriteHeader(header);
            ProbabilisticFilterHelpers.ReplyHeader(context, header);
        }
        else
        {
            ProbabilisticFilterHelpers.ReplyChunk(context, position, filter.DataFrom(position - 1));
        }
    }

    public static void LoadChunk(CommandContext context)
    {
        if (!DecimalNumber.TryParse(context.Args[2], out long position))
        {
            context.Reply.Error("ERR Second argument must be numeric"u8);
        }
        else if (context.TryWrite(context.Args[1], ModuleTypes.Bloom, out KeyValueEntry entry)
            && (entry.Exists ? TryOverwrite(context, entry, position) : TryCreate(context, position)))
        {
            context.SignalModified(context.Args[1]);
            context.Reply.Ok();
        }
    }

    private static bool TryCreate(CommandContext context, long position)
    {
        if (position != 1)
        {
            return context.Refuse(ProbabilisticFilterHelpers.NotFound);
        }

        long bytes = BloomValueAccessor.Measure(context.Args[3]);
        if (bytes < 0)
        {
            return context.Refuse(BadData);
        }

        if (!LargeAllocationCheck.Allows(context, bytes))
        {
            return false;
        }

        context.Database.CreateBloom(context.Args[1], context.Args[3]);
        return true;
    }

    private static bool TryOverwrite(CommandContext context, KeyValueEntry entry, long position)
    {
        ReadOnlySpan<byte> chunk = context.Args[3];
        if (position <= 0 || position < chunk.Length)
        {
            return context.Refuse(BadData);
        }

        long offset = position - 1 - chunk.Length;
        int room = entry.ReadBloom().DataFrom(offset).Length;
        if (room == 0)
        {
            return context.Refuse("ERR invalid offset - no link found"u8);
        }

        if (room < chunk.Length)
        {
            return context.Refuse("ERR invalid chunk - Too big for current filter"u8);
        }

        context.Database.EditBloom(entry).Overwrite(offset, chunk);
        return true;
    }
}
