using AkkaKv.DataNode.Durability;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Applies settings changed by CONFIG SET to the node's replication components. Used only inside the keyspace actor.</summary>
internal sealed class ReplicationConfigApplier(
    ReplicationHistory history, ReplicationStreamMaintenance upkeep, AttachedReplicas replicas, FollowedMaster master, MasterConnectOptions access,
    ShardQuorum quorum)
{
    /// <summary>Registers the CONFIG SET handlers of the replication settings.</summary>
    public void AddEffects(SettingChangeHandlers effects)
    {
        effects.On(Setting.ReplBacklogSize, size => history.Buffer.SizeMax = size);
        effects.On(Setting.ReplBacklogTtlSeconds, seconds => upkeep.BacklogTtlMs = Math.Min(seconds, int.MaxValue) * 1000);
        effects.On(Setting.ReplPingPeriod, period => upkeep.PingPeriodMs = (long)period.TotalMilliseconds);
        effects.On(Setting.ReplTimeout, timeout =>
        {
            replicas.Settings = replicas.Settings with { TimeoutMs = (long)timeout.TotalMilliseconds };
            master.Change(link => link with { TimeoutMs = (long)timeout.TotalMilliseconds });
        });
        effects.On(Setting.FullSyncDelay, delay => replicas.FullSyncs.Settings = replicas.FullSyncs.Settings with { DelayMs = (long)delay.TotalMilliseconds });
        effects.On(Setting.FullSyncReplicas, count => replicas.FullSyncs.Settings = replicas.FullSyncs.Settings with { ReplicasMax = count });
        effects.On(Setting.MasterPassword, _ => master.ChangeAccess(link => link.With(access.Credentials)));
        effects.On(Setting.MasterUser, user => master.ChangeAccess(link => link with { User = user }));
        effects.On(Setting.SourceAddress, _ => master.Change(access.WithIdentity));
        effects.On(Setting.ReplicaAnnounceHost, _ => master.Change(access.WithIdentity));
        effects.On(Setting.ReplicaAnnouncePort, _ => master.Change(access.WithIdentity));
        effects.On(Setting.QuorumReplyTimeout, timeout => quorum.ReplyTimeout = timeout);
        effects.OnOrRefuse(Setting.QuorumNodes, quorum.Declare);
        effects.OnOrRefuse(Setting.TlsReplication, isOn =>
        {
            var problem = access.UseTls(isOn);
            if (problem is null)
            {
                master.ChangeAccess(access.WithIdentity);
            }

            return problem;
        });
    }

    /// <summary>Applies a changed client-output-buffer-limit for replicas.</summary>
    public void ApplyOutputLimit(ClientOutputLimit limit)
    {
        replicas.Settings = replicas.Settings with { LagHardMax = limit.HardBytes, LagSoftMax = limit.SoftBytes, LagSoftMs = limit.SoftSeconds * 1000L };
        replicas.FullSyncs.Settings = replicas.FullSyncs.Settings with { KeptMax = limit.HardBytes };
        replicas.ObserverSyncs.Settings = replicas.ObserverSyncs.Settings with { KeptMax = limit.HardBytes };
    }
}
