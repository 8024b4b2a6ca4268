using AkkaKv.Definitions.Table;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Chooses the requests of a client's next <see cref="RequestBundle"/>. The choice affects only the speed of a pipeline, never its order.</summary>
internal sealed class BundleSelection(RoutedClient client, RequestPlanner planner)
{
    /// <summary>Half of the lowest <c>proto-max-bulk-len</c>, because a round's requests travel as one argument.</summary>
    private const int BytesMax = 512 * 1024;

    private const int RequestsMax = 2048;

    /// <summary>The limit after a refusal, so that a full shard causes little work in vain.</summary>
    private const int RequestsAfterRefusalMax = 32;

    /// <summary>A bundle's replies are held in memory, so the number of values follows the size of the last ones.</summary>
    private const int ReplyBytesWanted = 1024 * 1024;

    private const int ValuesMin = 4, FirstValuesMax = 32;

    /// <summary>A round cannot drop replies that turn out to be large.</summary>
    private const int RoundValuesMax = 128;

    /// <summary>What a round costs, in round trips of a single request.</summary>
    private const int ReadingRoundTrips = 2, WritingRoundTrips = 3;

    private readonly HashSet<int> _scriptSlots = [];
    private int _requestsMax = RequestsMax;
    private int _valuesMax = FirstValuesMax;
    private int _values;

    public List<RoutedRequest> Members { get; } = [];

    /// <summary>Whether the members must be a <see cref="RoundBundle"/>.</summary>
    public bool NeedsRound { get; private set; }

    private ShardRoutingTable Shards => client.Loop.Shards;

    /// <summary>No shard but the coordinator could track what a round reads.</summary>
    private bool MayUseRounds => client.State is { IsTracking: false } or { CachingArgument: "YES" };

    /// <summary>Collects the requests from <paramref name="first"/> on. Returns false unless they are faster as a bundle than singly.</summary>
    public bool TrySelect(RoutedRequest first)
    {
        Members.Clear();
        _scriptSlots.Clear();
        (_values, NeedsRound) = (0, first.Details is { NeedsLocks: true });
        var bytes = 0L;
        for (var request = first; request is not null && Members.Count < _requestsMax; request = request.Next)
        {
            var needsRound = NeedsRound || !request.Command.IsUnlockedRead;
            bytes += request.Bytes.Length;
            if (bytes > BytesMax || _values >= _valuesMax || (needsRound && (!MayUseRounds || _values >= RoundValuesMax)) || !MayJoin(request))
            {
                break;
            }

            Members.Add(request);
            NeedsRound = needsRound;
            _values += request.Command.ReturnsValues ? request.Details?.Slots?.Count ?? 1 : 0;
        }

        var roundTrips = !NeedsRound ? 1 : Members.Exists(static member => member.MayWrite) ? WritingRoundTrips : ReadingRoundTrips;
        return CountSingleRoundTrips() > roundTrips;
    }

    /// <summary>Sets the limits of the next bundle by the last one.</summary>
    public void Learn(BundleOutcome outcome, long replyBytes)
    {
        _requestsMax = outcome == BundleOutcome.Refused ? RequestsAfterRefusalMax : Math.Min(4 * _requestsMax, RequestsMax);
        if (_values > 0 && (outcome != BundleOutcome.Refused || replyBytes > ReplyBytesWanted))
        {
            _valuesMax = (int)Math.Clamp((long)_values * ReplyBytesWanted / Math.Max(1, replyBytes), ValuesMin, RequestsMax);
        }
    }

    private bool MayJoin(RoutedRequest request)
    {
        if (request is not { State: RequestState.Unsent, Command.MayJoinBundle: true, Slot: not RoutedRequest.NoSlot })
        {
            return false;
        }

        if (!request.IsPlanned)
        {
            planner.Plan(request);
        }

        if (request is not { State: RequestState.Unsent, HasCaching: false, FirstSlot: >= 0, Details: null or { GoesSingly: false } }
            || !Shards.OwnerOf(request.FirstSlot).IsUp)
        {
            return false;
        }

        // A command that combines the values of several shards has limits of its own.
        return request.Command.IsPlain ? request.Command.Rule.To == RoutingTarget.SplitKeys || !SpansShards(request) : MayScriptJoin(request);
    }

    /// <summary>The coordinator runs all scripts, and begins again for each call that depends on another shard's reply, or on an earlier script.</summary>
    private bool MayScriptJoin(RoutedRequest request) =>
        client.Loop.ScriptReaches.Of(request) == ScriptReach.OwnShard
        && (request.Command.Action != RouterAction.NameScript || client.Loop.Common.Scripts.FindByDigest(client.Loop.Requests.Parse(request)[1]) is not null)
        && _scriptSlots.Add(request.FirstSlot);

    private bool SpansShards(RoutedRequest request) => request.Details?.Slots is { } slots && Shards.SpansShards(slots[0], slots);

    /// <summary>Consecutive requests for one shard share a round trip, and so do consecutive <see cref="UnlockedReads"/>.</summary>
    private int CountSingleRoundTrips()
    {
        var count = 0;
        RoutedShard? last = null;
        foreach (var member in Members)
        {
            var shard = SpansShards(member) ? null : Shards.OwnerOf(member.FirstSlot);
            if (shard is null && member.MayWrite)
            {
                count += WritingRoundTrips;
            }
            else if (count == 0 || shard != last)
            {
                count++;
            }

            last = shard;
        }

        return count;
    }
}
