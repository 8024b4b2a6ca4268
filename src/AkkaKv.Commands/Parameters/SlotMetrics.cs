namespace AkkaKv.Commands.Parameters;

/// <summary>What is counted for each slot.</summary>
[Flags]
public enum SlotMetrics
{
    /// <summary>Only keys.</summary>
    None = 0,

    /// <summary>Processor time.</summary>
    Cpu = 1,

    /// <summary>Bytes of requests and replies.</summary>
    Network = 2,

    /// <summary>Memory.</summary>
    Memory = 4,
}

/// <summary>The forms of <c>cluster-slot-stats-enabled</c>.</summary>
internal static class SlotMetricsSetting
{
    public static SettingType<SlotMetrics> Type { get; } = SettingTypes.OneOf(("no", SlotMetrics.None), ("yes", SlotMetrics.Cpu | SlotMetrics.Network | SlotMetrics.Memory));
}
