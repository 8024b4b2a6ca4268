using AkkaKv.EndToEnd.Tests.Differential.Sessions;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Joins random commands and transactions into pipelines, and moves some of the commands into scripts.</summary>
internal sealed class PipelineGenerator(int seed)
{
    private const int PipelineStepsMax = 50, ScriptCallsMax = 4, DeclaredWordsMax = 20;

    /// <summary>Each call in ARGV follows the number of its words.</summary>
    private const string UndeclaredScript = """
        local replies, at = {}, 1
        while at <= #ARGV do
            replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, at + ARGV[at]))
            at = at + ARGV[at] + 1
        end
        return replies
        """;

    private readonly Random _random = new(seed);

    public List<CommandOrTransaction> Join(IEnumerable<CommandOrTransaction> steps)
    {
        Queue<CommandOrTransaction> rest = new(steps);
        List<CommandOrTransaction> pipelines = [];
        while (rest.Count > 0)
        {
            List<DifferentialTestCommand> requests = [];
            for (int left = 1 + _random.Next(PipelineStepsMax); left > 0 && rest.Count > 0; left--)
            {
                requests.AddRange(MayBeCalled(rest.Peek()) && _random.Next(6) == 0 ? [TakeScript(rest)] : rest.Dequeue().Requests);
            }

            pipelines.Add(new CommandOrTransaction(requests));
        }

        return pipelines;
    }

    /// <summary>A script's reply is compared byte for byte.</summary>
    private static bool MayBeCalled(CommandOrTransaction step) => step.Requests is [var only] && !ReplyComparison.IsApproximate(only);

    private DifferentialTestCommand TakeScript(Queue<CommandOrTransaction> rest)
    {
        if (DocumentedDifferences.KeyPositions(rest.Peek().Requests[0]) is [1] && rest.Peek().Requests[0].Arguments.Length <= DeclaredWordsMax
            && _random.Next(2) == 0)
        {
            DifferentialTestCommand call = rest.Dequeue().Requests[0];
            string arguments = string.Concat(Enumerable.Range(1, call.Arguments.Length - 2).Select(index => $", ARGV[{index}]"));
            string script = $"return redis.pcall('{call.Name}', KEYS[1]{arguments})";
            return new([.. DifferentialTestCommand.Of("EVAL", script, "1").Arguments, .. call.Arguments[1..]]);
        }

        List<byte[]> words = [.. DifferentialTestCommand.Of("EVAL", UndeclaredScript, "0").Arguments];
        for (int left = 1 + _random.Next(ScriptCallsMax); left > 0 && rest.TryPeek(out CommandOrTransaction? next) && MayBeCalled(next); left--)
        {
            byte[][] call = rest.Dequeue().Requests[0].Arguments;
            words.AddRange([ArgumentPool.Bytes($"{call.Length}"), .. call]);
        }

        return new([.. words]);
    }
}
