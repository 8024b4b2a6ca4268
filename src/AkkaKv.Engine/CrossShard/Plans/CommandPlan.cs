using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>How a client's command becomes commands for single shards, which may depend on what probes have read there.</summary>
internal abstract class CommandPlan
{
    protected static ReadOnlySpan<byte> WrongType => "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n"u8;

    protected static ReadOnlySpan<byte> TooLargeToSend => "-CROSSSLOT The values for other shards exceed 256 MB; give the keys a common hash tag\r\n"u8;

    /// <summary>The reads whose replies <see cref="Decide"/> needs.</summary>
    public List<ShardCommand> Probes { get; } = [];

    /// <summary>The timeout of a blocking command; otherwise null.</summary>
    public double? TimeoutSeconds { get; protected init; }

    /// <summary>For a blocking command: the keys to wait for; null if it can be answered now.</summary>
    public virtual IEnumerable<AwaitRequest>? FindAwaited(IPlanSteps decision) => null;

    /// <summary>After <see cref="FindAwaited"/>: the request as it must be dispatched when the wait ends.</summary>
    public virtual OwnedRequestArguments Pin(OwnedRequestArguments request) => request;

    /// <summary>Issues the commands, and adds the reply. All keys are locked.</summary>
    public abstract void Decide(RoundDecision decision);

    /// <summary>A timeout that is no number is left to the command, which refuses it.</summary>
    protected static double ReadTimeout(byte[] word) =>
        double.TryParse(word, NumberStyles.Float, CultureInfo.InvariantCulture, out double seconds) ? seconds : 1;

    /// <summary>The error that a command gives for its arguments, found by running it here with a key that does not exist; null if they are valid.</summary>
    protected static byte[]? FindSyntaxError(IPlanSteps decision, ClientCommand command, List<byte[]> words, int keyPosition)
    {
        words[keyPosition] = decision.AbsentKey;
        byte[] reply = decision.Read(new ShardCommand(decision.Shard, words, command));
        return reply is [(byte)'-', ..] ? reply : null;
    }
}

/// <summary>A command without keys, which runs at the coordinator in the client's session, or one that is denied.</summary>
internal sealed class KeylessPlan(ClientCommand command) : CommandPlan
{
    public override void Decide(RoundDecision decision) => decision.AddKnownReply(command.Denial ?? decision.RunInSession(command.Arguments));
}
