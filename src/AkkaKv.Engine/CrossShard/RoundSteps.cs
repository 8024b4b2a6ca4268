using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Propagation;
using AkkaKv.Protocol;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>The steps that all stages of a round take. Each may leave work for the end of the turn.</summary>
internal sealed class RoundSteps(
    IReplicationControl replication, OtherShards otherShards, ResultRecorder recorder, BlockedSessions waiting, CommandEffects effects)
{
    /// <summary>Whether the end of the turn has work.</summary>
    public bool IsDue { get; set; }

    /// <summary>Dispatches a waiting request again at the end of this turn.</summary>
    public void Resume(BlockedOnShards wait)
    {
        if (wait.IsCurrent)
        {
            waiting.Resume(wait);
            IsDue = true;
        }
    }

    public void Call(string shard, string verb, IMessage payload, Action<RespValue?> done) =>
        otherShards.Peers!.Call(shard, verb, payload.ToByteArray(), reply =>
        {
            IsDue = true;
            done(reply);
        });

    /// <summary>Runs commands and writes records as one transaction of the replication stream.</summary>
    public void RunAtomically(Action action)
    {
        long offset = replication.Offset;
        effects.BeginGroup();
        try
        {
            action();
        }
        finally
        {
            effects.EndGroup();
            effects.PropagateNothing();
            IsDue = true;
            if (replication.Offset != offset)
            {
                // A slot move hands over only when a majority has this, so no successor finds locks on slots that are gone.
                recorder.RecordedOffset = replication.Offset;
            }
        }
    }
}
