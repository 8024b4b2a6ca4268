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

    /// <summary>Also has the data nodes asked for INFO, which a later report shows.</summary>
    public static readonly DescribeMaster Refreshed = new();
}

/// <summary>What a sentinel can say by itself; of its masters their monitors know more.</summary>
internal sealed record SentinelOverview(string Info, IReadOnlyList<IActorRef> Monitors, IReadOnlyList<SentinelEvent> Events, SlotMap? Slots, SentinelOutlook Process);
