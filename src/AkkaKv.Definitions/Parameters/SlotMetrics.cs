namespace AkkaKv.Definitions.Parameters;

/// <summary>The metrics collected for each slot.</summary>
[Flags]
public enum SlotMetrics
{
    /// <summary>Only the number of keys is collected for each slot.</summary>
    None = 0,

    /// <summary>The processor time of each slot's commands.</summary>
    Cpu = 1,

    /// <summary>The network traffic of each hash slot: the bytes of its requests and replies.</summary>
    Network = 2,

    /// <summary>The memory used by each slot's keys.</summary>
    Memory = 4,
}

/// <summary>Parses and formats the values of <c>cluster-slot-stats-enabled</c>.</summary>
internal static class SlotMetricsSetting
{
    private const SlotMetrics All = SlotMetrics.Cpu | SlotMetrics.Network | SlotMetrics.Memory;

    private static readonly (string Word, SlotMetrics Metrics)[] Parts = [("cpu", SlotMetrics.Cpu), ("net", SlotMetrics.Network), ("mem", SlotMetrics.Memory)];

    private static readonly SettingType<SlotMetrics> OneWord = SettingTypes.OneOf([("no", SlotMetrics.None), ("yes", All), .. Parts]);

    /// <summary>The setting type of <c>cluster-slot-stats-enabled</c>. A value may name several metrics, which are combined.</summary>
    public static SettingType<SlotMetrics> Type { get; } = OneWord with { Parse = Parse, Show = Show };

    private static string? Parse(string text, ref SlotMetrics value)
    {
        SlotMetrics sum = SlotMetrics.None;
        foreach (string word in text.Split(' '))
        {
            SlotMetrics named = SlotMetrics.None;
            if (OneWord.Parse(word, ref named) is { } error)
            {
                return error;
            }

            sum |= named;
        }

        value = sum;
        return null;
    }

    private static string Show(SlotMetrics metrics) =>
        metrics is SlotMetrics.None or All
            ? OneWord.Show(metrics)
            : string.Join(' ', Parts.Where(part => metrics.HasFlag(part.Metrics)).Select(part => part.Word));
}
