using Akka.Actor;
using AkkaKv.Node.Operations;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Operations;

/// <summary>Asks a router for its <see cref="RouterReport"/>.</summary>
internal sealed class DescribeRouter
{
    public static readonly DescribeRouter Instance = new();
}

/// <summary>Asks a sentinel for its <see cref="SentinelOverview"/>.</summary>
internal sealed class DescribeSentinel
{
    public static readonly DescribeSentinel Instance = new();
}

/// <summary>Asks the monitor of a master for its <see cref="MasterReport"/>.</summary>
internal sealed class DescribeMaster
{
    public static readonly DescribeMaster Instance = new();

    /// <summary>
    /// Asks a master's monitor actor for its report, and also makes it send INFO to the data nodes. Their replies appear only in a later report.
    /// </summary>
    public static readonly DescribeMaster Refreshed = new();
}

/// <summary>A report of a sentinel's overall state. Details about each monitored master come separately, from the actor that monitors that master.</summary>
internal sealed record SentinelOverview(
    string Info, IReadOnlyList<IActorRef> Monitors, IReadOnlyList<SentinelEvent> Events, SlotMap? Slots, SentinelOutlook Process);
