using AkkaKv.Cluster;
using AkkaKv.Node.Identity;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Catalog;
using AkkaKv.Sentinel.State;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>Feeds a sentinel's <see cref="FeatureLevelAgreement"/>, and saves the older processes that it knows. Used only inside the sentinel actor.</summary>
internal sealed class SentinelFeatureLevel(
    NodeSettings settings, SentinelIdentityAndSettings profile, WatchedMasters masters, SentinelShardCoordinator? shards, SentinelStateJournal journal,
    SentinelJournalWriteScheduler writer, SentinelCatalog? catalog, IMailbox ownNode, IClock clock)
{
    private readonly FeatureLevelAgreement _agreement = new(
        settings.Sentinel.Voters.Where(name => name != settings.Name && !SentinelIds.Is(name)).Distinct()
            .ToDictionary(name => SentinelIds.Of(settings.Cluster.Name, name)),
        journal.State.OlderProcesses, settings.Sentinel.HoldsFeatureLevel, clock.SentinelMs());

    /// <summary>Why this sentinel keeps the level from rising; null if it does not.</summary>
    public string? Obstacle => profile.AwaitsFeatureLevel ? CatalogObstacle ?? _agreement.FindObstacle(masters.Masters, KnowsCluster, Now) : null;

    private string? CatalogObstacle => profile.FeatureLevel < FeatureLevels.Catalog ? _agreement.FindCatalogObstacle(KnowsCluster, Now) : null;

    private bool KnowsCluster => ClusterIds.IsId(profile.ClusterId) && shards?.Slots.View.IsComplete != false;

    private long Now => clock.SentinelMs();

    /// <summary>Handles the announcement of the process at a cluster address.</summary>
    public void OnAnnouncement(NodeAnnouncement announcement, HostPort node)
    {
        if (!profile.AwaitsFeatureLevel)
        {
            return;
        }

        _agreement.RecordProcess(node.ToString(), announcement.SupportedLevel, Now);
        if (announcement.Roles.Contains(RoleNames.Sentinel) && announcement.Id != profile.MyId)
        {
            _agreement.RecordSentinel(announcement.Id, announcement.ReadyLevel, Now);
            Vote();
        }
    }

    /// <summary>Raises the level if all sentinels are ready. Called at least every second.</summary>
    public void Vote()
    {
        if (!profile.AwaitsFeatureLevel)
        {
            return;
        }

        _agreement.Expire(Now);
        Save();
        var ready = Obstacle is null ? FeatureLevels.Supported
            : CatalogObstacle is null ? Math.Max(profile.FeatureLevel, FeatureLevels.Catalog)
            : profile.FeatureLevel;
        var keepsBack = ready == profile.FeatureLevel && _agreement.IsLasting(ClusterIds.IsId(profile.ClusterId), Now);
        var agreed = Math.Max(profile.FeatureLevel, _agreement.FindAgreedLevel(ready, Now));

        // Only the level that brings the catalog cannot be raised through it.
        ownNode.Post(new FeatureLevelVote(ready, Math.Min(agreed, FeatureLevels.Catalog), keepsBack));
        catalog?.OnLevelAgreed(agreed);
    }

    /// <inheritdoc cref="FeatureLevelAgreement.Forget"/>
    public bool Forget(string address)
    {
        var isForgotten = _agreement.Forget(address, Now);
        Save();
        return isForgotten;
    }

    private void Save()
    {
        if (_agreement.OlderProcesses is var older && !older.SequenceEqual(journal.State.OlderProcesses))
        {
            journal.Change(journal.State with { OlderProcesses = older });
            writer.Schedule();
        }
    }
}
