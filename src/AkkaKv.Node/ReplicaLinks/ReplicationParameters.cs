using System.Globalization;
using AkkaKv.Commands.Parameters;
using AkkaKv.Node.Durability;
using AkkaKv.Replication;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>Applies CONFIG SET to the parts of replication. Used on the keyspace's turn.</summary>
internal sealed class ReplicationParameters(ReplicationHistory history, StreamUpkeep upkeep, AttachedReplicas replicas, FollowedMaster master, MasterAccess access, ShardQuorum quorum)
{
    /// <summary>CONFIG SET of something that belongs to replication; other names are left alone. The value has been checked; sizes are in bytes.</summary>
    public string? Apply(string name, string value)
    {
        switch (name)
        {
            case "repl-backlog-size":
                history.Buffer.SizeMax = long.Parse(value, CultureInfo.InvariantCulture);
                break;
            case "repl-backlog-ttl":
                upkeep.BacklogTtlMs = Milliseconds(value);
                break;
            case "repl-ping-replica-period":
                upkeep.PingPeriodMs = Milliseconds(value);
                break;
            case "repl-timeout":
                access.Settings = access.Settings with { Timeout = TimeSpan.FromMilliseconds(Milliseconds(value)) };
                replicas.Settings = replicas.Settings with { TimeoutMs = Milliseconds(value) };
                master.Change(link => link with { TimeoutMs = Milliseconds(value) });
                break;
            case "repl-diskless-sync-delay":
                replicas.FullSyncs.Settings = replicas.FullSyncs.Settings with { DelayMs = Milliseconds(value) };
                break;
            case "repl-diskless-sync-max-replicas":
                replicas.FullSyncs.Settings = replicas.FullSyncs.Settings with { ReplicasMax = int.Parse(value, CultureInfo.InvariantCulture) };
                break;
            case "masterauth":
                access.Settings = access.Settings with { MasterPassword = value };
                master.ChangeAccess(link => link with { Password = value });
                break;
            case "masteruser":
                access.Settings = access.Settings with { MasterUser = value };
                master.ChangeAccess(link => link with { User = value });
                break;
            case "tls-replication":
                if (access.UseTls(value == "yes") is { } problem)
                    return problem;
                master.ChangeAccess(access.Introduce);
                break;
            case "bind-source-addr":
                access.Settings = access.Settings with { SourceAddress = value };
                master.Change(access.Introduce);
                break;
            case "replica-announce-ip":
                access.Settings = access.Settings with { AnnounceHost = value };
                master.Change(access.Introduce);
                break;
            case "quorum-nodes":
                return quorum.Declare(value);
            case "quorum-reply-timeout":
                quorum.ReplyTimeout = TimeSpan.FromMilliseconds(long.Parse(value, CultureInfo.InvariantCulture));
                break;
            case "replica-announce-port":
                access.Settings = access.Settings with { AnnouncePort = int.Parse(value, CultureInfo.InvariantCulture) };
                master.Change(access.Introduce);
                break;
        }

        return null;
    }

    /// <summary>client-output-buffer-limit replica was changed.</summary>
    public void ApplyOutputLimit(ClientOutputLimit limit)
    {
        replicas.Settings = replicas.Settings with { LagHardMax = limit.HardBytes, LagSoftMax = limit.SoftBytes, LagSoftMs = limit.SoftSeconds * 1000L };
        replicas.FullSyncs.Settings = replicas.FullSyncs.Settings with { KeptMax = limit.HardBytes };
    }

    private static long Milliseconds(string seconds) => Math.Min(long.Parse(seconds, CultureInfo.InvariantCulture), int.MaxValue) * 1000;
}
