using AkkaKv.Router.Forwarding;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Searching;

/// <summary>Runs KEYS, DBSIZE or RANDOMKEY at all shards that have slots.</summary>
internal sealed class DistributedKeyList(RoutedClient client, RoutedRequest request) : KeyListingRequest(client, request)
{
    protected override void OnListed(List<RoutedRequest> parts) => Client.Forwarder.FanOut.Merge(Request);

    protected override void AddParts() => ListOwners().ForEach(shard => AddListing(shard, Client.Loop.Requests.Parse(Request)));
}
