using System.Collections;
using AkkaKv.Definitions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>HOTKEYS START METRICS count [CPU] [NET] [COUNT k] [DURATION seconds] [SAMPLE ratio] [SLOTS count slot…].</summary>
internal sealed class HotKeysStartCommand(CommandCallRecorder calls)
{
    private const int FirstMetric = 4;
    private const int MetricsMax = 2;
    private const int CountMax = 64;
    private const int DurationSecondsMax = 1_000_000;

    public void Run(CommandContext context)
    {
        if (calls.HotKeys?.IsActive(context.NowMs) == true)
        {
            context.Reply.Error("ERR hotkey tracking session already in progress"u8);
            return;
        }

        var options = new HotKeysOptions();
        int index = FirstMetric;
        string? error = ReadMetrics(context, options, ref index);
        while (error is null && index < context.Args.Count)
        {
            error = ReadOption(context, options, ref index);
        }

        if (error is not null)
        {
            context.Reply.Error(error);
            return;
        }

        calls.StartHotKeys(options, context.NowMs);
        context.Reply.Ok();
    }

    private static string? ReadMetrics(CommandContext context, HotKeysOptions options, ref int index)
    {
        if (context.Args.Count < FirstMetric || !context.IsWord(2, "METRICS"u8))
        {
            return "ERR METRICS parameter is required";
        }

        if (!TryReadNumber(context, 3, 1, MetricsMax, out int count))
        {
            return "ERR METRICS count must be > 0 and <= 2";
        }

        if (context.Args.Count < FirstMetric + count)
        {
            return "ERR METRICS count does not match number of metric types provided";
        }

        // As in Redis, an unknown metric beside a known one is ignored.
        for (; index < FirstMetric + count; index++)
        {
            bool isTime = context.IsWord(index, "CPU"u8);
            bool isBytes = context.IsWord(index, "NET"u8);
            if ((isTime && options.ByTime) || (isBytes && options.ByBytes))
            {
                return $"ERR METRICS {(isTime ? "CPU" : "NET")} defined more than once!";
            }

            options.ByTime |= isTime;
            options.ByBytes |= isBytes;
        }

        return options.ByTime || options.ByBytes ? null : "ERR METRICS no valid metrics passed. Supported: CPU|NET";
    }

    private static string? ReadOption(CommandContext context, HotKeysOptions options, ref int index)
    {
        int name = index;
        index += 2;
        if (index > context.Args.Count)
        {
            return "ERR syntax error";
        }

        if (context.IsWord(name, "COUNT"u8))
        {
            bool isValid = TryReadNumber(context, name + 1, 1, CountMax, out int count);
            options.Count = count;
            return isValid ? null : "ERR COUNT must be between 1 and 64";
        }

        if (context.IsWord(name, "DURATION"u8))
        {
            bool isValid = TryReadNumber(context, name + 1, 1, DurationSecondsMax, out int seconds);
            options.DurationMs = 1000L * seconds;
            return isValid ? null : "ERR DURATION must be between 1 and 1000000";
        }

        if (context.IsWord(name, "SAMPLE"u8))
        {
            bool isValid = TryReadNumber(context, name + 1, 1, int.MaxValue, out int ratio);
            options.SampleRatio = ratio;
            return isValid ? null : "ERR SAMPLE ratio must be positive";
        }

        return context.IsWord(name, "SLOTS"u8) ? ReadSlots(context, options, ref index) : "ERR syntax error";
    }

    /// <summary>Parses the SLOTS option of HOTKEYS START; <paramref name="index"/> is the argument after the slot count.</summary>
    private static string? ReadSlots(CommandContext context, HotKeysOptions options, ref int index)
    {
        if (context.VisibleCluster is not { } cluster)
        {
            return "ERR SLOTS parameter cannot be used in non-cluster mode";
        }

        if (options.Slots is not null)
        {
            return "ERR SLOTS parameter already specified";
        }

        if (!TryReadNumber(context, index - 1, 1, KeySlot.Count, out int count))
        {
            return "ERR SLOTS count must be between 1 and 16384";
        }

        if (context.Args.Count < index + count)
        {
            return "ERR not enough slot numbers provided";
        }

        options.Slots = new BitArray(KeySlot.Count);
        for (int end = index + count; index < end; index++)
        {
            if (!TryReadNumber(context, index, 0, KeySlot.Count - 1, out int slot))
            {
                return "ERR Invalid or out of range slot";
            }

            if (!cluster.Owns(slot))
            {
                return $"ERR slot {CommonErrorReplies.Shown(context.Args[index])} not handled by this node";
            }

            if (options.Slots[slot])
            {
                return "ERR duplicate slot number";
            }

            options.Slots[slot] = true;
        }

        return null;
    }

    private static bool TryReadNumber(CommandContext context, int index, int min, int max, out int number)
    {
        bool isValid = DecimalNumber.TryParse(context.Args[index], out long value) && value >= min && value <= max;
        number = isValid ? (int)value : 0;
        return isValid;
    }
}
