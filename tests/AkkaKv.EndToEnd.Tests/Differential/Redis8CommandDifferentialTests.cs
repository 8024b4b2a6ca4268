using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Random commands on strings, keys and hashes against Redis 8.8 and Valkey.</summary>
public sealed class Redis8CommandDifferentialTests
{
    private const int CommandsPerRound = 1000;
    private const int RoundsDefault = 2;
    private const string AllEvents = "AKEmnocSTIV";

    /// <summary>
    /// The commands left out of this comparison. SCAN removes expired keys in hash table order, which differs between servers. Other tests compare OBJECT.
    /// MULTI would queue the PUBLISH that the test sends after each command to separate its keyspace events.
    /// </summary>
    private static readonly string[] Others = ["SCAN", "OBJECT", "MULTI", "EXEC", "DISCARD"];

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [MemberData(nameof(Seeds))]
    public void Replies_events_and_streams_of_strings_and_keys_are_those_of_Redis_8(int seed, int respVersion) =>
        Run(ReferenceServer.Redis88, seed, respVersion, AllEvents,
            [.. StringCommandGenerators.All, .. KeyCommandGenerators.All, .. Redis8StringCommandGenerators.All, .. Redis8StringCommandGenerators.All,
                FieldExpiryCommandGenerators.All[0]]);

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [MemberData(nameof(Seeds))]
    public void Replies_events_and_streams_of_hashes_are_those_of_Redis_8(int seed, int respVersion) =>
        Run(ReferenceServer.Redis88, seed, respVersion, AllEvents,
            [.. HashCommandGenerators.All, .. FieldExpiryCommandGenerators.All, .. FieldExpiryCommandGenerators.All, .. FieldExpiryCommandGenerators.All]);

    /// <summary>
    /// Keyspace events are not compared with Valkey, because ours follow Redis's. Nor are malformed requests, because Valkey accepts different ones.
    /// </summary>
    [RequiresProgramTheory(ReferenceServer.ValkeyServer)]
    [MemberData(nameof(Seeds))]
    public void Replies_and_streams_of_the_newer_commands_are_those_of_Valkey(int seed, int respVersion) =>
        Run(ReferenceServer.Valkey, seed, respVersion, "",
            [.. Redis8StringCommandGenerators.All, .. FieldExpiryCommandGenerators.All, .. FieldExpiryCommandGenerators.All]);

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void Each_command_that_overwrites_a_key_emits_the_same_events_as_in_Redis_8()
    {
        string[] lines =
        [
            "SET a 1", "RPUSH l 1", "SADD s 1", "ZADD z 1 m", "GEOADD g 1 1 m", "SUNIONSTORE d s", "SINTERSTORE d s", "ZUNIONSTORE d 1 z", "SDIFFSTORE d s",
            "ZRANGESTORE d z 0 -1",
            "ZINTERSTORE d 1 z", "SORT l STORE d", "SORT l STORE d", "ZDIFFSTORE d 1 z", "BITOP NOT d a", "BITOP NOT d a",
            "GEOSEARCHSTORE d g FROMMEMBER m BYRADIUS 1 m",
            "EVAL redis.call('RESTORE','d',0,redis.call('DUMP','l'),'REPLACE') 0", "EVAL redis.call('RESTORE','e',0,redis.call('DUMP','l'),'REPLACE') 0",
            "HSET h\nh f 1",
        ];
        Compare(lines.Select(line => DifferentialTestCommand.Of(line.Split(' '))));
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void SCAN_reads_its_cursor_as_Redis_8_does() =>
        Compare(
            ((string[])["0", "", " ", " 0", "0 ", "+0", "-0", "00", "-", "-5", "abc", "99999999999999999999"])
                .Select(cursor => DifferentialTestCommand.Of("SCAN", cursor)));

    private static void Compare(IEnumerable<DifferentialTestCommand> requests)
    {
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88);
        using Redis8CommandDifferentialRunner run = new(redis, respVersion: 2, "AEnocSTIV");
        Assert.Null(run.Difference([.. requests]));
    }

    private static void Run(ReferenceServer peer, int seed, int respVersion, string letters, Func<ArgumentPool, IEnumerable<byte[]>>[] commands)
    {
        using ReferenceRedisServer redis = new(peer);
        using Redis8CommandDifferentialRunner run = new(redis, respVersion, letters);
        string? Difference(IEnumerable<CommandOrTransaction> steps) => run.Difference([.. steps.SelectMany(step => step.Requests)]);
        for (int round = 0; round < DifferentialTestHelpers.RoundsOr(RoundsDefault); round++)
        {
            List<CommandOrTransaction> steps =
                [.. Draw(peer, (seed * 1000) + round, commands).Where(IsComparable).Select(request => new CommandOrTransaction([request]))];
            if (Difference(steps) is { } difference)
            {
                List<CommandOrTransaction> shortest = FailingCaseShrinker.Shrink(steps, candidate => Difference(candidate) is not null);
                Assert.Fail($"Seed {seed}, round {round}: {Difference(shortest) ?? difference}\nShortest failing commands:\n  " + string.Join(
                    "\n  ", shortest.Select(step => step.Requests[0])));
            }
        }
    }

    private static IEnumerable<DifferentialTestCommand> Draw(ReferenceServer peer, int seed, Func<ArgumentPool, IEnumerable<byte[]>>[] commands)
    {
        if (peer != ReferenceServer.Valkey)
        {
            return new CommandGenerator(seed, commands, peer).Steps(CommandsPerRound).SelectMany(step => step.Requests);
        }

        ArgumentPool pool = new(new Random(seed), peer);
        return Enumerable.Range(0, CommandsPerRound)
            .Select(_ => new DifferentialTestCommand([.. pool.Pick<Func<ArgumentPool, IEnumerable<byte[]>>>(commands)(pool)]));
    }

    private static bool IsComparable(DifferentialTestCommand request) => !Others.Contains(request.Name) && request.Name switch
    {
        // A randomly corrupted HSETEX may end with NX, an option that Valkey has and Redis does not.
        "HSETEX" => !Is(request.Arguments[^1], "NX"),

        // Redis 8.8 sends two replies to a SET that has the GET option and a digest of the wrong length.
        "SET" => !Has(request, "GET")
            || !request.Arguments.Zip(request.Arguments.Skip(1)).Any(pair => pair.Second.Length != 16 && (Is(pair.First, "IFDEQ") || Is(pair.First, "IFDNE"))),

        // HSCAN with a cursor other than 0 or with NOVALUES is left out here, because it is compared together with the other scan commands.
        "HSCAN" => !Has(request, "NOVALUES") && request.Arguments is [_, _, [(byte)'0'], ..],
        _ => true,
    };

    private static bool Has(DifferentialTestCommand request, string word) => request.Arguments.Any(argument => Is(argument, word));

    private static bool Is(byte[] argument, string word) => System.Text.Ascii.EqualsIgnoreCase(argument, word);
}
