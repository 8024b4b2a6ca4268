using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Merging;
using AkkaKv.Router.Requests;
using AkkaKv.Router.Searching;

namespace AkkaKv.Router.Forwarding;

/// <summary>Splits a request into sub-requests (parts) for several shards, and merges their replies.</summary>
internal sealed class ShardRequestFanOut(RoutedClient client)
{
    private ShardRoutingTable Shards => client.Loop.Shards;

    private RequestPool Pool => client.Loop.Requests;

    /// <summary>Whether a request outside a transaction must be split into parts.</summary>
    public bool Applies(RoutedRequest request) => Shards.HasSlots && request.Command.Rule.To switch
    {
        RoutingTarget.SplitKeys => request is { Slot: RoutedRequest.SeveralSlots, Details: null or { Slots: null } },
        RoutingTarget.AllShards when request.Details?.Parts is null && client.Loop.Common.HasCatalog && IsForCatalog(request) => false,
        RoutingTarget.AllShards or RoutingTarget.LiveShards or RoutingTarget.WrittenShards or RoutingTarget.Cursor => request.Slot == RoutedRequest.NoSlot,
        RoutingTarget.Owners or RoutingTarget.Query or RoutingTarget.IndexDefinitions => true,
        _ => false,
    };

    /// <summary>Whether a request that is yet to be sent would take another way if the cluster had a catalog.</summary>
    public bool PrefersCatalog(RoutedRequest request) => Shards.HasSlots && request is { Transaction: null, Details: null or { Parts: null } }
        && (request.Command.Rule.To == RoutingTarget.IndexDefinitions || IsForCatalog(request));

    /// <summary>Splits a request into one part per shard, by the current slot map. Parts that are already answered stay as they are.</summary>
    public List<RoutedRequest> MakeParts(RoutedRequest request)
    {
        var details = request.EnsureDetails();
        var rule = request.Command.Rule;
        if ((details.Rounds ??= BeginRounds(request)) is { } rounds)
        {
            if (rounds.IsRoundOver || details.PartsVersion != Shards.Version)
            {
                rounds.ReplaceParts();
            }
        }

        if (details.Parts is not { } parts)
        {
            parts = details.Parts = [];
            if (rule.To == RoutingTarget.SplitKeys)
            {
                Split(request, keyIndexes: null);
            }
        }
        else if (rule.To == RoutingTarget.SplitKeys && details.PartsVersion != Shards.Version)
        {
            List<int> keyIndexes = [.. parts.Where(IsUnsent).SelectMany(part => part.Details!.KeyIndexes!).Order()];
            RemoveUnsent(parts);
            Split(request, keyIndexes);
        }

        if (details.Rounds is null && rule.To is RoutingTarget.AllShards or RoutingTarget.LiveShards or RoutingTarget.WrittenShards or RoutingTarget.Owners)
        {
            ChooseShards(request, parts);
        }

        details.PartsVersion = Shards.Version;
        return parts;
    }

    public void OnPartAnswered(RoutedRequest request)
    {
        var details = request.Details!;
        if (!details.Parts!.TrueForAll(part => part.State == RequestState.Answered))
        {
            return;
        }

        if (details.Rounds is { } rounds)
        {
            rounds.OnAnswered(details.Parts);
        }
        else if (details.MayReadUnlocked)
        {
            client.Forwarder.Reads.OnAnswered(request);
        }
        else
        {
            Merge(request);
        }
    }

    /// <summary>Answers a request that was split over several shards, once all of them have replied.</summary>
    public void Merge(RoutedRequest request)
    {
        var merged = new ByteBuffer();
        ReplyMerge.Write(request, Pool.Parse(request), Shards.All.Count(shard => shard.HasSlots), merged, out var isPartlyExecuted);
        if (isPartlyExecuted)
        {
            client.Loop.Statistics.Count(RouterErrorKind.UnknownOutcome);
        }

        client.Replies.Answer(request, merged.Span);
        merged.Clear();
    }

    /// <summary>
    /// Whether one master can make a change for all, through the catalog. A shard's own settings are not in it, and neither are the libraries that were loaded
    /// at a master, which a restore with FLUSH must remove too.
    /// </summary>
    private bool IsForCatalog(RoutedRequest request)
    {
        if (!request.Command.Rule.IsMadeByCatalog)
        {
            return false;
        }

        var arguments = Pool.Parse(request);
        return request.Command.Row!.Name switch
        {
            "restore" => !arguments.Is(arguments.Count - 1, "FLUSH"u8),
            "set" => !arguments.ToList().Where((_, index) => index % 2 == 0)
                .Any(name => ConfigTable.Find(Encoding.UTF8.GetString(name))?.Is(SettingTraits.PerShard) == true),
            _ => true,
        };
    }

    private static bool IsUnsent(RoutedRequest part) => part.State == RequestState.Unsent;

    private MultiRoundRequest? BeginRounds(RoutedRequest request) => request.Command.Rule switch
    {
        { To: RoutingTarget.Query } => new DistributedQuery(client, request),
        { To: RoutingTarget.IndexDefinitions } => new DistributedIndexChange(client, request),
        { To: RoutingTarget.Owners } => new DistributedIndexInfo(client, request),
        { To: RoutingTarget.Cursor } => new DistributedScan(client, request),
        { To: RoutingTarget.AllShards } when KeyspaceCommands.Lists(request.Command.Row!) && KeyListingRequest.NeedsCheck(client) =>
            new DistributedKeyList(client, request),
        _ => null,
    };

    /// <summary>
    /// Chooses the shards that get a part of the request. Shards may be added or removed while a request waits; a shard that has answered is not asked again.
    /// </summary>
    private void ChooseShards(RoutedRequest request, List<RoutedRequest> parts)
    {
        var wanted = Shards.All.Where(shard => request.Command.Rule.To switch
        {
            RoutingTarget.LiveShards => shard is { IsInUse: true, IsUp: true },
            _ when request.Command.Rule.IgnoresNotFound && client.Loop.Common.HasCatalog => shard is { IsInUse: true, IsUp: true },
            RoutingTarget.WrittenShards => shard.IsInUse && client.Routes.Of(shard).HasWrites,
            RoutingTarget.Owners => shard.HasSlots,
            _ => shard.IsInUse,
        }).Select(client.Routes.Of).DefaultIfEmpty(client.Routes.Home!).ToList();
        foreach (var part in parts.Where(part => IsUnsent(part) && !wanted.Contains(part.ShardRoute!)).ToArray())
        {
            parts.Remove(part);
            client.Queue.ReleasePart(part);
        }

        if (!parts.TrueForAll(IsUnsent))
        {
            return;
        }

        // Put the client's home shard (the one that runs its keyless commands) first, because the merged reply takes its per-server fields from that shard's
        // reply.
        foreach (var lane in wanted.Except(parts.Select(part => part.ShardRoute!)).OrderBy(lane => !lane.IsHome).ToArray())
        {
            AddPart(request, lane).Bytes.Write(request.Bytes.Span);
        }
    }

    /// <summary>
    /// Splits a multi-key request by shard. Each shard gets its keys, each with the arguments up to the next key, and the arguments that follow all keys.
    /// </summary>
    private void Split(RoutedRequest request, List<int>? keyIndexes)
    {
        var arguments = Pool.Parse(request);
        var keys = Pool.FindKeys(request.Command.Row!, arguments);
        var step = keys[1].Position - keys[0].Position;
        var isCounted = MsetexArguments.Has(request.Command.Row!);
        var end = request.Command.Row!.Keys[0].Find is KeyArgumentRange range ? arguments.Count + range.Last + 1 : MsetexArguments.End(arguments);
        if ((end - keys[0].Position) % step != 0)
        {
            // The request's last key has no value, as in a malformed MSET. Forward only the command name and its first argument, so that a master replies with
            // the proper error.
            var wrong = AddPart(request, client.Routes.Home!);
            RequestWriter.Write(wrong.Bytes, RouterRequestBuilder.Of(arguments.Text(0), arguments.Text(1)).View);
            wrong.Details!.KeyIndexes = [];
            return;
        }

        if (keyIndexes is null && request.Command.Rule.HasJsonTriplets && JsonMsetArguments.FindMalformed(arguments) is int malformed and >= 0)
        {
            keyIndexes = [malformed];
        }

        var slots = keys.ConvertAll(key => Pool.Placement.SlotOf(arguments[key.Position]));
        foreach (var group in (keyIndexes ?? Enumerable.Range(0, keys.Count)).GroupBy(index => Shards.OwnerOf(slots[index])))
        {
            var part = AddPart(request, client.Routes.Of(group.Key));
            var indexes = part.Details!.KeyIndexes = [.. group];
            part.Slot = indexes.TrueForAll(index => slots[index] == slots[indexes[0]]) ? slots[indexes[0]] : RoutedRequest.SeveralSlots;
            RequestWriter.WriteHeader(part.Bytes, keys[0].Position + (indexes.Count * step) + arguments.Count - end);
            for (var i = 0; i < (isCounted ? 1 : keys[0].Position); i++)
            {
                RequestWriter.WriteArgument(part.Bytes, arguments[i]);
            }

            if (isCounted)
            {
                RequestWriter.WriteArgument(part.Bytes, indexes.Count);
            }

            foreach (var index in indexes)
            {
                for (var i = 0; i < step; i++)
                {
                    RequestWriter.WriteArgument(part.Bytes, arguments[keys[index].Position + i]);
                }
            }

            for (var i = end; i < arguments.Count; i++)
            {
                RequestWriter.WriteArgument(part.Bytes, arguments[i]);
            }
        }
    }

    public RoutedRequest AddPart(RoutedRequest request, ClientShardRoute lane)
    {
        var part = Pool.TakeEmpty();
        (part.Command, part.ShardRoute, part.Blocks, part.HasCaching, part.EnsureDetails().Whole) = (request.Command, lane, request.Blocks,
            request.HasCaching, request);
        request.Details!.Parts!.Add(part);
        return part;
    }

    private void RemoveUnsent(List<RoutedRequest> parts)
    {
        var unsent = parts.FindAll(IsUnsent);
        parts.RemoveAll(IsUnsent);
        unsent.ForEach(client.Queue.ReleasePart);
    }
}
