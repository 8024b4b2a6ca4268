using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Reads <c>CLIENT ROUTED BUNDLE requests</c>, by which a router has a piece of a pipeline run as one round. If one of the requests would be refused or held,
/// the reply is null and nothing is logged or counted. The router then sends them singly, and each gets its own outcome.
/// </summary>
/// <remarks>These are the checks that depend on the client. Each shard makes the others when it locks the keys (<see cref="LockAdmission"/>).</remarks>
internal sealed class BundleAdmission(
    AccessControl access, ShardScope scope, OtherShards otherShards, WriteThrottle throttle, CatalogGate catalogGate, CrossShardPlanner.Factory createPlanner)
{
    private const int RunsMax = 12;

    private readonly RequestBatch _requests = new();

    public static bool IsBundle(ClientSession session, in RequestArguments request) =>
        session.Link is not null && request.Count == 4 && request[2].SequenceEqual("BUNDLE"u8);

    /// <summary>Whether a bundle needs copies or many runs, which its requests would not at their own shards, or could pass maxmemory by far.</summary>
    public static bool IsBetterSingly(RequestPlan plan) =>
        plan.IsBundle && (plan.CopiesValues || plan.Undeclared?.Runs >= RunsMax || plan.Calls is { MayGrowMuch: true });

    /// <summary>Returns null if the bundle is refused.</summary>
    /// <param name="former">Its last plan, if a script has made it begin again.</param>
    public RequestPlan? TryPlan(ClientSession session, in RequestArguments bundle, RequestPlan? former)
    {
        if (!otherShards.Coordinates(session) || !otherShards.TakeCalls || catalogGate.NeedsAttention || session.MustAuthenticate(access)
            || session.Transaction is not null || scope.Cluster is not { IsKnown: true, AwaitsUsers: false, HasUncoveredSlots: false, Bootstrap: null })
        {
            return null;
        }

        // The writes of a bundle would pass those that are held back, or take more than a filling shard may grow by.
        if (former is null && (throttle.IsOn || (throttle.AwaitsRoom && !throttle.LargeWrites.TryFit(bundle[3].Length))))
        {
            return null;
        }

        byte[] bytes = bundle[3].ToArray();
        _requests.Clear();
        new RequestParser().Parse(bytes, 0, bytes.Length, _requests, out int parsed);
        if (parsed != bytes.Length || _requests.Count < 2 || !Enumerable.Range(0, _requests.Count).All(index => MayRun(session, _requests[index])))
        {
            return null;
        }

        RequestPlan plan = PipelinePlan.TryMake(session, scope, bytes, _requests)
            ?? createPlanner(session, former?.Undeclared, former?.Calls).PlanBundle(ReadCommands(session));
        AddUnawaitedKeys(session, plan);

        // A coordinator needs a slot of its own in the round, which keeps its shard from being dissolved.
        ShardKeys own = plan.At(scope.Cluster.ShardName);
        return plan is { Refusal: null, Shards.Count: > 1 } && !IsBetterSingly(plan) && own.Written.Count + own.Read.Count > 0 ? plan : null;
    }

    /// <summary>A round serves blocked clients at its end. Another command could by then have counted, displaced or taken the element of a push.</summary>
    private void AddUnawaitedKeys(ClientSession session, RequestPlan plan)
    {
        var pushed = new Dictionary<byte[], CommandRow>(ByteKeyComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();
        List<(int Position, KeySpec Spec)> keys = [];
        for (int i = 0; i < _requests.Count; i++)
        {
            RequestArguments request = _requests[i];
            CommandRow row = session.Commands.FindForCall(request)!;
            bool mayPush = row.Has(CommandFlags.RunsScript)
                || (row.Has(CommandFlags.DenyOom) && (row.AllCategories & (AclCategories.List | AclCategories.SortedSet)) != 0);
            keys.Clear();
            if ((!mayPush && pushed.Dictionary.Count == 0) || !CommandKeyExtractor.TryFind(row, request, keys))
            {
                continue;
            }

            foreach ((int position, _) in keys)
            {
                if (pushed.TryGetValue(request[position], out CommandRow? push) && push != row)
                {
                    plan.At(scope.OwnerOf(request[position])).Unawaited.Add(ByteString.CopyFrom(request[position]));
                }
                else if (mayPush)
                {
                    pushed[request[position]] = row;
                }
            }
        }
    }

    private List<ClientCommand> ReadCommands(ClientSession session) =>
        [.. Enumerable.Range(0, _requests.Count)
            .Select(index => ClientCommand.Of(session, session.Commands.FindForCall(_requests[index])!, _requests[index], session.DatabaseIndex, scope))];

    private bool MayRun(ClientSession session, in RequestArguments request) =>
        session.Commands.FindForCall(request) is { Keys.Count: > 0 } row && row.AcceptsCount(request.Count)
        && !row.Has(CommandFlags.NoMulti | CommandFlags.NeverQueued | CommandFlags.Blocking)
        && (session.Account is not { HasAllPermissions: false } user || access.Check(user, row, request, session.DatabaseIndex).IsAllowed);
}
