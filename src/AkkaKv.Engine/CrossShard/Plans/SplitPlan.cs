using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>A command that each shard executes for its own keys, such as MSET or MGET; also any command whose keys are all on one shard.</summary>
internal sealed class SplitPlan : CallPlan
{
    private readonly List<ShardCommand> _commands = [];
    private readonly List<int> _keySources = [];
    private readonly PieceKind _merge;

    /// <summary>For MSETNX and MSETEX with NX or XX: how many of the keys must exist.</summary>
    private readonly int? _requiredCount;

    /// <param name="command">A command with keys on one shard, or one for which <see cref="Applies"/> holds.</param>
    /// <param name="onlyReads">Whether the whole request only reads, so that the commands can run as probes.</param>
    public SplitPlan(ClientCommand command, bool onlyReads)
    {
        if (!command.SpansShards)
        {
            _commands.Add(new ShardCommand(command.Keys[0].Shard, command.Words, command));
        }
        else
        {
            _merge = command.Row.Routing?.Merge switch
            {
                ReplyMergeMode.Sum => PieceKind.Sum,
                ReplyMergeMode.Values => PieceKind.ByKey,
                _ => PieceKind.First,
            };
            _requiredCount = Split(command);
        }

        Probes.AddRange(onlyReads ? _commands : []);
    }

    /// <summary>Whether a command can be split. A malformed one cannot, nor JSON.MSET, which fails as a whole if one of its paths does not exist.</summary>
    public static bool Applies(ClientCommand command) => command.Row.Name switch
    {
        "mset" or "msetnx" => command.Words.Count % 2 == 1,
        "ts.madd" => command.Words.Count % 3 == 1,
        "msetex" => EndOfPairs(command) <= command.Words.Count
            && SetAndGetExOptions.TryParseMultiSet(command.Arguments.View, EndOfPairs(command), mixesTimes: false, out _),
        _ => command.Row.Routing is { To: RoutingTarget.SplitKeys, HasJsonTriplets: false },
    };

    public override void Issue(IPlanSteps decision)
    {
        if (_requiredCount is { } required && Probes.Sum(probe => decision.ReadValue(probe).Integer) != required)
        {
            decision.AddKnownReply(":0\r\n"u8);
            return;
        }

        ReplyPiece piece = decision.AddReply(_merge, _commands.ConvertAll(decision.Run));
        piece.KeySources.AddRange(_merge == PieceKind.ByKey ? _keySources : []);
    }

    private static int EndOfPairs(ClientCommand command) => command.Keys[^1].Position + 2;

    /// <summary>Gives each shard its keys, each with the arguments up to the next key, and the arguments before and after all keys.</summary>
    private int? Split(ClientCommand command)
    {
        (List<byte[]> words, List<CommandKey> keys) = (command.Words, command.Keys);
        int step = keys[1].Position - keys[0].Position;
        int end = keys[^1].Position + step;
        bool isCounted = command.Row.Name == "msetex";
        bool Has(string option) => isCounted && Enumerable.Range(end, words.Count - end).Any(index => command.Is(index, ClientCommand.Word(option)));
        int? required = command.Row.Name == "msetnx" || Has("NX") ? 0 : Has("XX") ? keys.Count : null;
        foreach (var own in keys.GroupBy(key => key.Shard))
        {
            byte[][] head = isCounted ? [words[0], ClientCommand.Word(own.Count())] : [.. words[..keys[0].Position]];
            _commands.Add(new ShardCommand(own.Key, [.. head, .. own.SelectMany(key => words.GetRange(key.Position, step)), .. words[end..]], command));
            if (required is not null)
            {
                Probes.Add(new ShardCommand(own.Key, [ClientCommand.Word("EXISTS"), .. own.Select(key => key.Name)], command));
            }
        }

        _keySources.AddRange(keys.Select(key => _commands.FindIndex(one => one.Shard == key.Shard)));
        return required;
    }
}
