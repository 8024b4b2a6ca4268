using System.Text;
using AkkaKv.Commands.Handlers.Information;
using AkkaKv.Commands.Search;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>STANDBY, with which <c>akkakv standby</c> and a standby's follower read and change a cluster's <see cref="StandbyRole"/>.</summary>
internal sealed class StandbyCommands(CatalogGate catalog, IReplicationControl replication, IndexCatalog indexes)
{
    private const int RoleBytesMax = 256 * 1024;

    /// <summary>Gives the role by which this node acts. A follower must not give a switch up because of a role that may be outdated.</summary>
    public static void Role(CommandContext context)
    {
        if (context.Settings.IsRoleInDoubt)
        {
            context.Reply.Error(StandbyWriteRule.InDoubt);
        }
        else
        {
            context.Reply.Bulk(context.Settings.Role.ToString());
        }
    }

    /// <summary>Makes the connection that of a follower, whose writes are taken only as long as the cluster is a standby of the given generation.</summary>
    public static void Follow(CommandContext context)
    {
        if (!context.TryReadInteger(2, out long generation))
        {
            return;
        }

        if (!context.Settings.Role.IsReadOnly || context.Settings.Role.Generation != generation)
        {
            context.Reply.Error(StandbyWriteRule.NotFollowing);
            return;
        }

        context.Session.FollowedGeneration = generation;
        context.Reply.Ok();
    }

    /// <summary>Adds the fields of a cluster that is in a pair. The nodes of slot 0 add how far the standby has got.</summary>
    public static void WriteInfo(CommandContext context, InfoText text, bool isLoaded)
    {
        if (context.Settings.Role is not { Kind: not StandbyRoleKind.None } role)
        {
            return;
        }

        text.Field("standby_role", role.Name);
        text.Field("standby_generation", role.Generation);
        if (role.IsReadOnly && isLoaded && ImportMarkerKeys.FindStandbyPoint(context) is { } pointMs)
        {
            text.Field("standby_point_ms", pointMs);
        }
    }

    /// <summary>The role that a STANDBY SET writes; null if the request is invalid, or the cluster does not have the role that it expects.</summary>
    public static StandbyRole? Plan(CatalogGate catalog, IReplicationControl replication, in RequestArguments request) =>
        replication.FeatureLevel >= FeatureLevels.Standby && Read(request[2]) == FindAgreed(catalog) ? Read(request[3]) : null;

    /// <summary>Replies with the catalog's role, which is the new one if the change was made.</summary>
    public void Set(CommandContext context)
    {
        if (Read(context.Args[2]) is null || Read(context.Args[3]) is null)
        {
            context.Reply.Error("ERR A role has the form that STANDBY ROLE gives. Use akkakv standby"u8);
        }
        else if (catalog.Host is not { TakesChanges: true } || replication.FeatureLevel < FeatureLevels.Standby)
        {
            context.Reply.Error($"ERR A primary and a standby need sentinels and feature level {FeatureLevels.Standby}");
        }
        else
        {
            context.Reply.Bulk(FindAgreed(catalog).ToString());
        }
    }

    /// <summary>Gives the requests that define the search indexes, which a follower otherwise learns from a snapshot.</summary>
    public void Indexes(CommandContext context)
    {
        List<byte[][]> requests = [.. indexes.GetDefinitionRequests()];
        context.Reply.Array(requests.Count);
        foreach (byte[][] request in requests)
        {
            context.Reply.Array(request.Length);
            Array.ForEach(request, word => context.Reply.Bulk(word));
        }
    }

    private static StandbyRole FindAgreed(CatalogGate catalog) => StandbyRole.Parse(catalog.Host?.FindAgreed(StandbyRole.Key)) ?? StandbyRole.None;

    /// <summary>Generation 0 means that a cluster was never in a pair, so no other role may have it.</summary>
    private static StandbyRole? Read(ReadOnlySpan<byte> word) =>
        word.Length <= RoleBytesMax && StandbyRole.Parse(Encoding.Latin1.GetString(word)) is { } role && (role.Generation > 0 || role == StandbyRole.None)
            ? role
            : null;
}
