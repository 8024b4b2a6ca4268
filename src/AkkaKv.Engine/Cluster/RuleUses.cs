using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Cluster;

/// <summary>Which commands and values lead to further keys by the rules of time series.</summary>
internal static class RuleUses
{
    public static RuleUse Of(CommandRow row, in RequestArguments request, ClusterState cluster) => row.FullName switch
    {
        "ts.createrule" or "ts.deleterule" when cluster.SlotOf(request[1]) != cluster.SlotOf(request[2]) => RuleUse.Links,
        "rename" or "renamenx" when cluster.SlotOf(request[1]) != cluster.SlotOf(request[2]) => RuleUse.Renames,
        "ts.create" or "ts.alter" => RuleUse.None,
        _ when !KeyspaceCommands.MayUseRules(row) => RuleUse.None,
        _ => row.Has(CommandFlags.Write) || row.Name == "ts.info" || WantsLatest(request) ? RuleUse.Follows : RuleUse.None,
    };

    /// <summary>The use of commands that run together, of which one may make the link that another meets.</summary>
    public static RuleUse Of(IEnumerable<(CommandRow Row, OwnedRequestArguments Request)> commands, bool restores, ClusterState cluster)
    {
        (RuleUse use, bool createsRule, bool hasSeries) = (RuleUse.None, false, false);
        foreach ((CommandRow row, OwnedRequestArguments request) in commands)
        {
            RuleUse next = Of(row, request.View, cluster);
            use = next > use ? next : use;
            createsRule |= row.Name == "ts.createrule";
            hasSeries |= row.Module == BuiltInModule.TimeSeries;
        }

        return (createsRule && use == RuleUse.Renames) || (restores && hasSeries) ? RuleUse.Links : use;
    }

    /// <summary>Whether a request is one shard's stage of a query by labels that shows open buckets.</summary>
    public static bool IsStageWithLatest(CommandRow row, in RequestArguments request) =>
        row.Module == BuiltInModule.TimeSeries && row.Keys.Count == 0 && WantsLatest(request) && Ascii.Equals(request[2], ShardQueryProtocol.Marker);

    public static bool LinksOtherSlot(KeyValueEntry entry, ClusterState cluster)
    {
        for (int index = 0; LinkedKeys.TryGet(entry, index, out ReadOnlySpan<byte> key); index++)
        {
            if (cluster.SlotOf(key) != cluster.SlotOf(entry.Key))
            {
                return true;
            }
        }

        return false;
    }

    private static bool WantsLatest(in RequestArguments request)
    {
        for (int index = 2; index < request.Count; index++)
        {
            if (Ascii.EqualsIgnoreCase(request[index], "LATEST"u8))
            {
                return true;
            }
        }

        return false;
    }
}
