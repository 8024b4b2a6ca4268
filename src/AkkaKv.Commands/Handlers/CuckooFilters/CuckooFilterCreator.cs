using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Commands.Handlers.Filters;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Modules;
using AkkaKv.Modules.CuckooFilters;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.CuckooFilters;

/// <summary>CF.RESERVE, and the creation of a filter by the commands that add items.</summary>
internal static class CuckooFilterCreator
{
    public static void Reserve(CommandContext context)
    {
        if (context.Args.Count % 2 == 0)
        {
            context.WrongArgumentCount();
            return;
        }

        if (!DecimalNumber.TryParse(context.Args[2], out long capacity))
        {
            context.Reply.Error("Bad capacity"u8);
            return;
        }

        if (!TryReadOption(context, "MAXITERATIONS"u8, Setting.CuckooIterationsMax, out int iterationsMax)
            || !TryReadOption(context, "BUCKETSIZE"u8, Setting.CuckooBucketSize, out int bucketSize)
            || !TryReadOption(context, "EXPANSION"u8, Setting.CuckooExpansion, out int expansion))
        {
            return;
        }

        if (!IsCapacity(capacity, bucketSize))
        {
            context.Reply.Error("Capacity must be in the range [2 * BUCKETSIZE, 1073741824]"u8);
        }
        else if (ProbabilisticFilterHelpers.IsKeyFree(context, ModuleTypes.Cuckoo)
            && TryCreate(context, CuckooScanDumpHeader.For(capacity, bucketSize, iterationsMax, expansion), out _))
        {
            context.Reply.Ok();
        }
    }

    /// <summary>Whether a requested cuckoo filter capacity is in the allowed range.</summary>
    public static bool IsCapacity(long capacity, int bucketSize) => capacity >= 2 * bucketSize && capacity <= BloomAndCuckooLimits.CapacityMax;

    /// <summary>
    /// Creates a cuckoo filter with the configured defaults at the command's key, which must be missing. On failure, writes the error and returns false.
    /// </summary>
    public static bool TryCreate(CommandContext context, long? capacity, out CuckooEditor filter)
    {
        ServerSettings settings = context.Settings;
        long items = capacity ?? settings.Get(Setting.CuckooCapacity);
        int bucketSize = settings.Get(Setting.CuckooBucketSize);
        filter = default;
        return IsCapacity(items, bucketSize)
            ? TryCreate(
                context,
                CuckooScanDumpHeader.For(items, bucketSize, settings.Get(Setting.CuckooIterationsMax), settings.Get(Setting.CuckooExpansion)), out filter)
            : context.Refuse("Could not create filter: cf-initial-size must be at least twice cf-bucket-size"u8);
    }

    private static bool TryCreate(CommandContext context, CuckooScanDumpHeader header, out CuckooEditor filter)
    {
        filter = default;
        long bytes = header.Measure();
        if (bytes < 0)
        {
            return context.Refuse("ERR Insufficient memory to create filter: a sub-filter may have at most 1536 MB"u8);
        }

        if (!LargeAllocationCheck.Allows(context, bytes))
        {
            return false;
        }

        filter = context.Database.CreateCuckoo(context.Args[1], header);
        ProbabilisticFilterHelpers.Created(context, "CF.LOADCHUNK"u8, MemoryMarshal.AsBytes(new ReadOnlySpan<CuckooScanDumpHeader>(in header)));
        return true;
    }

    /// <summary>Reads an integer option of CF.RESERVE. The given configuration setting provides both its default and its valid range.</summary>
    private static bool TryReadOption(CommandContext context, ReadOnlySpan<byte> name, Setting<int> setting, out int value)
    {
        value = context.Settings.Get(setting);
        int option = context.IndexOfWord(1, name);
        if (option < 0)
        {
            return true;
        }

        (long min, long max) = setting.Type.Limits;
        if (option + 1 == context.Args.Count || !DecimalNumber.TryParse(context.Args[option + 1], out long number))
        {
            return context.Refuse([.. "Couldn't parse "u8, .. name]);
        }

        if (number < min || number > max)
        {
            return context.Refuse(FormattableString.Invariant($"{Encoding.ASCII.GetString(name)}: value must be in the range [{min}, {max}]"));
        }

        value = (int)number;
        return true;
    }
}
