using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>Runs the commands of a <see cref="TentativeRun"/> that may meet a rule of a time series.</summary>
/// <remarks>
/// Such a command uses only the keys that it names. It is told what it must know of the rules' other ends, and returns its effects on them. Each effect
/// becomes a call of its own, which is locked, committed and replicated like any other. So no series travels for a sample.
/// </remarks>
/// <param name="scope">Names the keys' shards.</param>
/// <param name="call">Returns a command's <see cref="SeriesResult"/>; null if it is not known.</param>
/// <param name="lockKeys">Makes the run need the locks of a command's keys.</param>
/// <param name="refuse">Fails the whole request.</param>
internal sealed class SeriesCalls(ShardScope scope, Func<ClientCommand, SeriesCall, byte[]?> call, Func<ClientCommand, bool> lockKeys, Action<string> refuse)
{
    private const int WordsPerSample = 3;

    private static readonly CommandRow Info = CommandTable.Default.Find("ts.info"u8)!, Alter = CommandTable.Default.Find("ts.alter"u8)!;

    /// <summary>Returns the reply of a command with keys; null if it is not known yet.</summary>
    public byte[]? TryRun(ClientCommand command)
    {
        if (command.Row.Name != "ts.madd" || command.Words.Count % WordsPerSample != 1)
        {
            return TryRunWhole(command);
        }

        // A later sample may be for the destination of an earlier one.
        List<byte[]?> replies = [.. command.Words.Skip(1).Chunk(WordsPerSample).Select(sample => TryRunWhole(Make(command, command.Row, sample)))];
        return replies.Contains(null) ? null : [.. Encoding.ASCII.GetBytes($"*{replies.Count}\r\n"), .. replies.SelectMany(reply => OnlyItemOf(reply!))];

        static byte[] OnlyItemOf(byte[] reply) => reply is [(byte)'*', ..] ? reply["*1\r\n".Length..] : reply;
    }

    /// <summary>Returns a shard's reply to its stage of a query by labels; null if it is not known yet.</summary>
    public byte[]? TryRunStage(ShardCommand stage, Func<ShardCommand, byte[]?> callShard) =>
        TryComplete(stage.Source, series => callShard(new ShardCommand(stage.Shard, stage.Words, stage.Source) { Series = series }))?.Reply.ToByteArray();

    private byte[]? TryRunWhole(ClientCommand command)
    {
        if (TryComplete(command, series => call(command, series)) is not { } result)
        {
            return null;
        }

        // A rule within one slot runs without a round, so only the lock of its other end keeps this key as it is.
        foreach (ByteString neighbour in result.Linked.Where(key => scope.Rules.SlotOf(key.Span) == scope.Rules.SlotOf(command.Words[1])))
        {
            lockKeys(Make(command, Info, neighbour.ToByteArray()));
        }

        foreach (RuleEffect effect in result.Effects)
        {
            Read(call(Make(command, Alter, effect.Key.ToByteArray()), new SeriesCall { Effect = effect }));
        }

        return result.Reply.ToByteArray();
    }

    /// <summary>Repeats a command until it has been told of all the ends that it needs.</summary>
    private SeriesResult? TryComplete(ClientCommand command, Func<SeriesCall, byte[]?> run)
    {
        List<SeriesEnd?> ends = [];
        while (!ends.Contains(null) && Read(run(new SeriesCall { Ends = { ends } })) is { } result)
        {
            if (result.Missed.Count == 0)
            {
                return result;
            }

            ends.AddRange(result.Missed.Select(key => Describe(command, key)));
        }

        return null;
    }

    private SeriesEnd? Describe(ClientCommand command, ByteString key) =>
        Read(call(Make(command, Info, key.ToByteArray()), new SeriesCall { Describes = true })) is { } result
            ? new SeriesEnd(result.Description ?? new SeriesEnd()) { Key = key }
            : null;

    private SeriesResult? Read(byte[]? bytes)
    {
        SeriesResult? result = bytes is null ? null : SeriesResult.Parser.ParseFrom(bytes);
        if (result is { HasRefusal: true })
        {
            refuse(result.Refusal);
        }

        return result;
    }

    private ClientCommand Make(ClientCommand source, CommandRow row, params byte[][] arguments) =>
        ClientCommand.Of(source.Session, row, new OwnedRequestArguments([row.NameBytes.ToArray(), .. arguments]).View, source.Database, scope);
}
