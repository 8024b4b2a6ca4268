using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Draws the commands of a differential run from a seed.</summary>
/// <param name="seed">The seed of the random generator.</param>
/// <param name="commands">Generators of one command each; all are equally likely.</param>
/// <param name="peer">The server that gets the commands; Redis 7.0 if null.</param>
internal sealed class CommandGenerator(int seed, Func<ArgumentPool, IEnumerable<byte[]>>[] commands, ReferenceServer? peer = null)
{
    private readonly ArgumentPool _pool = new(new Random(seed), peer);

    /// <summary>Generates about <paramref name="count"/> random commands. Each list item is a single command or a whole transaction.</summary>
    public List<CommandOrTransaction> Steps(int count)
    {
        List<CommandOrTransaction> steps = [];
        for (int made = 0; made < count;)
        {
            CommandOrTransaction step = _pool.Chance(3) ? Transaction()
                : _pool.Chance(4)
                    ? new CommandOrTransaction([new DifferentialTestCommand([_pool.Word("SELECT"), _pool.Chance(95) ? _pool.Number(0, 4) : _pool.OddNumber()])])
                : new CommandOrTransaction([Command()]);
            steps.Add(step);
            made += step.Requests.Count;
        }

        return steps;
    }

    private CommandOrTransaction Transaction()
    {
        List<DifferentialTestCommand> requests = [DifferentialTestCommand.Of("MULTI")];
        for (int left = _pool.Random.Next(6); left > 0; left--)
        {
            DifferentialTestCommand request = Command();
            if (!ReplyComparison.IsApproximate(request))
            {
                requests.Add(request);
            }
        }

        requests.Add(DifferentialTestCommand.Of(_pool.Chance(85) ? "EXEC" : "DISCARD"));
        return new CommandOrTransaction(requests);
    }

    private DifferentialTestCommand Command()
    {
        List<byte[]> arguments = [.. _pool.Pick<Func<ArgumentPool, IEnumerable<byte[]>>>(commands)(_pool)];
        if (_pool.Chance(4) && !SetCommandGenerators.IsFragile(arguments) && !SortedSetCommandGenerators.MustKeepOneScore(arguments)
            && !HyperLogLogCommandGenerators.IsFragile(arguments))
        {
            Spoil(arguments);
        }

        ReferenceServerSyntaxFilter.Adapt(_pool.Peer, arguments);
        return new DifferentialTestCommand([.. arguments]);
    }

    /// <summary>Adds, removes or replaces one argument, but never the command name.</summary>
    private void Spoil(List<byte[]> arguments)
    {
        int position = _pool.Random.Next(1, arguments.Count + 1);
        switch (_pool.Random.Next(3))
        {
            case 0 when arguments.Count > 1:
                arguments.RemoveAt(arguments.Count - 1);
                break;
            case 1 when position < arguments.Count:
                arguments[position] = _pool.Pick<byte[]>(_pool.OddNumber(), _pool.Key(), ArgumentPool.Bytes("GET"), ArgumentPool.Bytes("bogus"));
                break;
            default:
                arguments.Add(_pool.Pick<byte[]>(_pool.Key(), ArgumentPool.Bytes("NX"), ArgumentPool.Bytes("bogus")));
                break;
        }
    }
}
