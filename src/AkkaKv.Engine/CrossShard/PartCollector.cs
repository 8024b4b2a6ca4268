using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Asks coordinators about the parts that this shard still has, and forgets those whose round has ended. That releases the replies of finished rounds, and the
/// locks of rounds whose coordinator has died before its decision. No lock is ever released on a timeout.
/// </summary>
internal sealed class PartCollector(IServerControl server, ShardScope scope, RoundSteps roundSteps, RoundRecords roundRecords, LockAdmission lockAdmission)
{
    /// <summary>A round that meets no fault is over long before.</summary>
    private const long AskAfterMs = 200;

    private readonly HashSet<string> _asked = [];

    public void Cron()
    {
        if (roundRecords.Parts.Count == 0 || !lockAdmission.MayFinish)
        {
            return;
        }

        ClusterView view = scope.Cluster!.View;
        var due = roundRecords.Parts.Values.Where(part => server.MonotonicMs - part.SinceMs >= AskAfterMs).Select(part => part.State);
        foreach (var ofShard in due.GroupBy(part => part.Coordinator).ToArray())
        {
            // A shard gives its last slot away only when its rounds are finished.
            if (view.IsDissolved(ofShard.Key) || view.Map?.IndexOf(ofShard.Key) < 0)
            {
                Forget(ofShard.Where(part => part.MapVersion < view.Map!.Version).Select(part => part.Round));
            }
            else if (_asked.Add(ofShard.Key))
            {
                var question = new RoundList { Shard = ofShard.Key, Rounds = { ofShard.Select(part => part.Round) } };
                roundSteps.Call(ofShard.Key, "ENDED", question, reply =>
                {
                    _asked.Remove(question.Shard);
                    Forget(reply?.Items.Select(round => round.Integer) ?? []);
                });
            }
        }
    }

    private void Forget(IEnumerable<long> rounds)
    {
        var ended = new RoundList { Rounds = { rounds } };
        if (ended.Rounds.Count > 0 && lockAdmission.MayFinish)
        {
            roundSteps.RunAtomically(() => roundRecords.Propagate(new() { PartsForgotten = ended }));
        }
    }
}
