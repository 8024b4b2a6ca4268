using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Reads <c>CLIENT ROUTED BUNDLE requests</c>, by which a router has a piece of a pipeline run as one round. If one of the requests would be refused or held,
/// the reply is null and nothing is logged or counted. The router then sends them singly, and each gets its own outcome.
/// </summary>
/// <remarks>These are the checks that depend on the client. Each shard makes the others when it locks the keys (<see cref="LockAdmission"/>).</remarks>
internal sealed class BundleAdmission(AccessControl access, ShardScope scope, OtherShards otherShards, CatalogGate catalogGate)
{
    /// <summary>A bundle is refused after so many runs of its scripts, each of which needs only one at its own shard.</summary>
    public const int RunsMax = 12;

    public static bool IsBundle(ClientSession session, in RequestArguments request) =>
        session.Link is not null && request.Count == 4 && request[2].SequenceEqual("BUNDLE"u8);

    /// <summary>The bundle's commands; null if it is refused.</summary>
    public List<ClientCommand>? TryRead(ClientSession session, in RequestArguments bundle)
    {
        if (!otherShards.Coordinates(session) || !otherShards.TakeCalls || catalogGate.NeedsAttention || session.MustAuthenticate(access)
            || session.Transaction is not null || scope.Cluster is not { IsKnown: true, AwaitsUsers: false, HasUncoveredSlots: false, Bootstrap: null })
        {
            return null;
        }

        (byte[] bytes, var requests) = (bundle[3].ToArray(), new RequestBatch());
        new RequestParser().Parse(bytes, 0, bytes.Length, requests, out int parsed);
        var commands = new List<ClientCommand>(requests.Count);
        for (int i = 0; i < requests.Count; i++)
        {
            if (session.Commands.FindForCall(requests[i]) is not { } row || !MayRun(session, row, requests[i]))
            {
                return null;
            }

            commands.Add(ClientCommand.Of(session, row, requests[i], session.DatabaseIndex, scope));
        }

        // A coordinator needs a slot of its own in the round, which keeps its shard from being dissolved.
        return parsed == bytes.Length && commands is [var first, _, ..] && first.Keys.Exists(key => key.Shard == scope.Cluster.ShardName) ? commands : null;
    }

    private bool MayRun(ClientSession session, CommandRow row, in RequestArguments request) =>
        row.AcceptsCount(request.Count) && row.Keys.Count > 0 && !row.Has(CommandFlags.NoMulti | CommandFlags.NeverQueued | CommandFlags.Blocking)
        && (session.Account is not { HasAllPermissions: false } user || access.Check(user, row, request, session.DatabaseIndex).IsAllowed);
}
