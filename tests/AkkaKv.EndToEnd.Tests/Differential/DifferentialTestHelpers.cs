using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Shared by all differential tests: the seeds, the number of commands, and the failure message.</summary>
internal static class DifferentialTestHelpers
{
    private const string SeedsVariable = "DIFFERENTIAL_SEEDS";
    private const string RoundsVariable = "DIFFERENTIAL_ROUNDS";

    private const int RoundsDefault = 8;

    /// <summary>The amount by which the random seed increases from one test round to the next.</summary>
    private const int SeedsPerRound = 10_000;

    /// <summary>
    /// The random seeds to test, alternating between RESP2 and RESP3. By default these are 1 and 2; an environment variable can ask for more.
    /// </summary>
    public static TheoryData<int, int> Seeds
    {
        get
        {
            int last = Setting(SeedsVariable, 2);
            TheoryData<int, int> seeds = [];
            for (int seed = 1; seed <= last; seed++)
            {
                seeds.Add(seed, seed % 2 == 1 ? 2 : 3);
            }

            return seeds;
        }
    }

    /// <summary>The number of random command lists to generate per seed. An environment variable overrides the given default, for longer test runs.</summary>
    public static int RoundsOr(int otherwise) => Setting(RoundsVariable, otherwise);

    /// <summary>Fails when our engine and a real redis-server differ, with the shortest commands that show it.</summary>
    /// <param name="seed">The seed from which the random commands are drawn.</param>
    /// <param name="respVersion">The RESP version, 2 or 3.</param>
    /// <param name="count">The approximate number of commands per round. Each round starts with empty databases, and ends by comparing all data.</param>
    /// <param name="commands">Functions that each generate one random command.</param>
    /// <param name="readers">The commands that read a whole value, given without their key argument, such as GET, SMEMBERS or LRANGE 0 -1.</param>
    public static void Run(
        int seed, int respVersion, int count, Func<ArgumentPool, IEnumerable<byte[]>>[] commands, params string[][] readers) =>
        Run(ReferenceServer.Redis70, seed, respVersion, count, commands, readers);

    /// <summary>Fails when our engine and the given peer server differ, with the shortest commands that show it.</summary>
    public static void Run(
        ReferenceServer peer, int seed, int respVersion, int count, Func<ArgumentPool, IEnumerable<byte[]>>[] commands, params string[][] readers)
    {
        using ReferenceRedisServer redis = new(peer);
        using DifferentialRun run = new(redis, respVersion, readers);
        int rounds = RoundsOr(RoundsDefault);
        for (int round = 0; round < rounds; round++)
        {
            List<CommandOrTransaction> steps = new CommandGenerator(seed + (SeedsPerRound * round), commands, peer).Steps(count);
            if (run.Difference(steps) is { } difference)
            {
                List<CommandOrTransaction> shortest = FailingCaseShrinker.Shrink(steps, candidate => run.Difference(candidate) is not null);
                Assert.Fail($"Seed {seed}, round {round}, RESP{respVersion}: {run.Difference(shortest) ?? difference}\nShortest failing commands:\n  "
                    + string.Join("\n  ", shortest.SelectMany(step => step.Requests)));
            }
        }
    }

    public static int Setting(string variable, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), out int wanted) ? wanted : otherwise;
}
