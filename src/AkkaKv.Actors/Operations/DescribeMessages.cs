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

/// <summary>Asks the monitor of a master for its <see cref="AkkaKv.Sentinel.MasterReport"/>.</summary>
internal sealed class DescribeMaster
{
    public static readonly DescribeMaster Instance = new();

    /// <summary>Asks for the master's report and also makes the monitor send INFO to the data nodes; a later report includes their replies.</summary>
    public static readonly DescribeMaster Refreshed = new();
}

/// <summary>A sentinel's own state. Details about each master come from its monitor.</summary>
internal sealed record SentinelOverview(
    string Info, IReadOnlyList<IActorRef> Monitors, IReadOnlyList<SentinelEvent> Events, SlotMap? Slots, SentinelOutlook Process);
