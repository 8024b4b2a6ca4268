using AkkaKv.Routing.Masters;

namespace AkkaKv.Routing;

/// <summary>A summary of the health of the masters that own slots, as a router sees them.</summary>
/// <param name="Unreached">The number of masters that the router cannot connect to.</param>
/// <param name="RefuseAll">All reachable masters refuse reads and writes.</param>
/// <param name="TakeWrites">Whether all masters report that they accept writes.</param>
/// <param name="IsPending">Whether newer health reports have been requested from the masters and not received yet.</param>
public readonly record struct MasterHealthSummary(int Unreached, bool RefuseAll, bool TakeWrites, bool IsPending)
{
    internal static MasterHealthSummary Of(List<RoutedShard> shards)
    {
        var reached = shards.FindAll(shard => shard is { IsUp: true, Control.IsUsable: true });
        var asked = reached.FindAll(shard => shard.Control!.Refresh());
        var conditions = reached.ConvertAll(shard => shard.Control!.IsTrusted ? shard.ServingState : default);
        return new MasterHealthSummary(
            shards.Count(shard => !shard.MayConnect),
            RefuseAll: reached.Count > 0 && conditions.TrueForAll(master => master.RefusesAll),
            TakeWrites: reached.Count == shards.Count && conditions.TrueForAll(master => master.TakesWrites),
            IsPending: asked.Count > 0);
    }
}
