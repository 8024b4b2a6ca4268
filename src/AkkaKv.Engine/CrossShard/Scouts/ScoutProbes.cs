using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Scouts;

/// <summary>Runs a scout's commands at this shard, and undoes them. No client gets their replies, so they need no locks and no records.</summary>
internal sealed class ScoutProbes(
    IServerControl server, KeyLocks locks, CommandEffects effects, RandomSequence random, RoundSteps roundSteps, PartRunner partRunner,
    LockAdmission lockAdmission)
{
    /// <summary>Answers the scout of another shard.</summary>
    public void Answer(CommandContext context, LockRequest request)
    {
        if (Run(request) is not { } replies)
        {
            context.Reply.Error(RoundErrors.Unavailable);
            return;
        }

        context.Reply.Array(replies.Count);
        replies.ForEach(reply => context.Reply.Bulk(reply));
    }

    /// <summary>Returns the replies to the probes; null if this shard would refuse to lock their keys.</summary>
    public List<byte[]>? Run(LockRequest request)
    {
        if (lockAdmission.FindRefusal(request, server.UnixMs) is not null)
        {
            return null;
        }

        locks.Renew(request.Part.Round);
        List<byte[]> replies = [];
        long nowMs = request.Part.UnixMs != 0 ? request.Part.UnixMs : server.UnixMs;
        partRunner.Session.AddedReplyBytes = 0;
        roundSteps.RunAtomically(() =>
        {
            ulong afterwards = random.Next();
            random.Restart(request.Scout.Seed);
            effects.BeginTentative();
            try
            {
                replies.AddRange(request.Probes.Select(probe => partRunner.Run(probe, nowMs).ToByteArray()));
            }
            finally
            {
                effects.RollBack();
                random.Restart(afterwards);
            }
        });
        return replies;
    }
}
