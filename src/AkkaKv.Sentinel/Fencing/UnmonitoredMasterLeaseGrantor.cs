using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;

namespace AkkaKv.Sentinel.Fencing;

/// <summary>
/// Grants write leases to masters that this sentinel does not monitor, because they were removed by SENTINEL REMOVE or never configured. The sentinel never
/// fails such a master over, so the first node that asks gets the lease; only one node holds it at a time.
/// </summary>
/// <param name="myId">This sentinel's id.</param>
/// <param name="voters">The sentinels that are configured as voters.</param>
public sealed class UnmonitoredMasterLeaseGrantor(string myId, DeclaredVoters voters)
{
    private const long LengthMs = 1_000;

    private readonly Dictionary<string, (LeaseMessage Holder, long Until)> _promises = new(StringComparer.Ordinal);

    /// <summary>Handles a lease message; returns the grant to send back, if any.</summary>
    public LeaseGrant? On(LeaseMessage message, long now)
    {
        var isPromised = _promises.TryGetValue(message.MasterName, out var promise) && now < promise.Until;
        if (message is LeaseReturned && isPromised && promise.Holder.RunId == message.RunId && promise.Holder.Term <= message.Term)
        {
            _promises.Remove(message.MasterName);
        }

        if (message is not LeaseRequest request || !voters.Includes(myId) || (isPromised && promise.Holder.RunId != request.RunId))
        {
            return null;
        }

        _promises[request.MasterName] = (request, now + LengthMs);

        // The sentinel saves nothing about a master that it does not watch, so its lease grant always says that the shard's quorum has acknowledged writes
        // before. Otherwise the master could conclude that the shard is new.
        return new LeaseGrant(
            request.MasterName, request.RunId, request.Term, request.AskedAt, myId, LengthMs, voters.HasRedisSentinels ? 0 : voters.Majority)
        {
            Epoch = request.Epoch,
            IsEstablished = request.Epoch > 0,
        };
    }
}
