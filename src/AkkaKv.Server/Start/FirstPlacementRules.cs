using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>Gives a new or recovered cluster its placement rules, through the data node of its founder.</summary>
internal static class FirstPlacementRules
{
    /// <summary>The prefixes of BullMQ and RQ, whose scripts and transactions are quicker on one shard. A cluster that learns its rules needs none.</summary>
    public static IReadOnlyList<string> OfNewCluster(NodeSettings settings) =>
        settings is { LearnsPlacement: true, Sentinel.HoldsFeatureLevel: false } ? [] : ["bull:", "rq:"];

    /// <summary>Takes one step, and returns false while more are needed. A rule that the cluster refuses is not tried again.</summary>
    public static async Task<bool> TryAddAsync(NodeSettings settings, IReadOnlyList<string> prefixes)
    {
        var node = new HostPort(settings.Gateway.ReachableHost, settings.Gateway.ReachablePort);
        using var session = new AdminSession(new TlsContext(settings.Tls), login: [], isDryRun: false, TextWriter.Null)
        {
            Proof = new MemberProof(settings.Cluster.Secret.Value, node, HasPassword: false),
        };
        try
        {
            RespValue state = await session.CallAsync(node, "CLUSTER", "PLACEMENT", "LIST").ConfigureAwait(false);
            foreach (string prefix in prefixes)
            {
                if (state.Field("changing").Length > 0)
                {
                    return false;
                }

                if (Slots.KeyPlacement.Parse(state.Field("rules")).Prefixes.Contains(prefix))
                {
                    continue;
                }

                if (state.Field("refusal") is { Length: > 0 } refusal)
                {
                    Console.WriteLine($"The placement rule '{prefix}' was not added: {refusal}.");
                    break;
                }

                await session.CallAsync(node, "CLUSTER", "PLACEMENT", "ADD", prefix).ConfigureAwait(false);
                return false;
            }

            // No change is running, so this only fails while the cluster has no catalog.
            await session.CallAsync(node, "CLUSTER", "PLACEMENT", "CANCEL").ConfigureAwait(false);
        }
        catch (AdminException)
        {
            return false;
        }

        return true;
    }
}
