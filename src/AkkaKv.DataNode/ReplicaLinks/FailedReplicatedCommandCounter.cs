using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Counts the commands of the master's stream that failed here, or are unknown because the master is a newer server. After one of them the data may differ from
/// the master's until the next full resynchronisation.
/// </summary>
internal sealed class FailedReplicatedCommandCounter(ReplicationContext context)
{
    /// <summary>The minimum interval between log lines about failed commands, because the master's stream can have many of them.</summary>
    private const long LineIntervalMs = 10_000;

    private const int NameLengthMax = 64;

    private long _unloggedCount;
    private long _loggedAtMs = long.MinValue / 2;

    /// <summary>Counts a command from the master that failed on this replica, and logs it unless another failure was logged recently.</summary>
    public void Add(in RequestArguments request, ReplyWriter reply, long nowMs)
    {
        if (!context.Engine.LostWrites.IsFull)
        {
            context.Engine.LostWrites.Add($"The command {LostWriteList.NameOf(request)} {Outcome(request, reply)}");
        }

        _unloggedCount++;
        context.Engine.Statistics.UnexpectedErrorReplies++;
        if (Math.Abs(nowMs - _loggedAtMs) < LineIntervalMs)
        {
            return;
        }

        var name = Encoding.Latin1.GetString(request[0][..Math.Min(request[0].Length, NameLengthMax)]);
        context.Log.Warning(
            "The master's command '{0}' {1}; failed commands since the last such line: {2}. The data here may differ from the master's until the next full "
                + "resynchronisation",
            name,
            Outcome(request, reply),
            _unloggedCount);
        (_loggedAtMs, _unloggedCount) = (nowMs, 0);
    }

    private string Outcome(in RequestArguments request, ReplyWriter reply) =>
        CommandTable.Default.FindForCall(request) is null ? "is not known here" : $"has failed here ({Encoding.Latin1.GetString(reply.LastErrorCode)})";
}
