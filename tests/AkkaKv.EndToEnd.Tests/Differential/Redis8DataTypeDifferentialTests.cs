using System.Globalization;
using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Random commands on lists, sets, sorted sets, positions, bitmaps and HyperLogLogs against Redis 8.8 and Valkey.</summary>
public sealed class Redis8DataTypeDifferentialTests
{
    private const int CommandsPerSeed = 400;

    private static readonly string[][] Readers = [["GET"], ["LRANGE", "0", "-1"], ["SMEMBERS"], ["ZRANGE", "0", "-1", "WITHSCORES"]];

    private static readonly Dictionary<string, Func<ArgumentPool, IEnumerable<byte[]>>[]> Commands = new()
    {
        ["lists"] = ListCommandGenerators.All,
        ["sets"] = SetCommandGenerators.All,
        ["sorted sets"] = [.. SortedSetCommandGenerators.All, .. SortedSetCommandGenerators.Redis8],
        ["positions"] = GeoCommandGenerators.All,
        ["bitmaps"] = [.. BitmapCommandGenerators.All, .. BitmapCommandGenerators.Redis8],
        ["HyperLogLogs"] = HyperLogLogCommandGenerators.Replayable,
        ["SORT"] = SortCommandGenerators.All,
        ["odd arguments"] = MalformedCommandGenerators.Of(
            RedisVersion.Redis88, CommandGroup.List, CommandGroup.Set, CommandGroup.SortedSet, CommandGroup.Geo, CommandGroup.Bitmap, CommandGroup.HyperLogLog),
        ["odd arguments of strings and hashes"] = MalformedCommandGenerators.Of(RedisVersion.Redis88, CommandGroup.String, CommandGroup.Hash),
    };

    private static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] ValkeyOptions = [.. GeoCommandGenerators.Valkey, .. SortedSetCommandGenerators.Valkey];

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    public static TheoryData<string, int, int> GroupsAndSeeds
    {
        get
        {
            TheoryData<string, int, int> rows = [];
            foreach (string group in Commands.Keys)
            {
                foreach (object[] seed in (IEnumerable<object[]>)Seeds)
                {
                    rows.Add(group, (int)seed[0], (int)seed[1]);
                }
            }

            return rows;
        }
    }

    [RequiresProgramTheory(ReferenceServer.Redis88Server)]
    [MemberData(nameof(GroupsAndSeeds))]
    public void Replies_and_data_are_those_of_redis_8(string group, int seed, int respVersion) =>
        DifferentialTestHelpers.Run(ReferenceServer.Redis88, seed, respVersion, CommandsPerSeed, Commands[group], Readers);

    [RequiresProgramTheory(ReferenceServer.ValkeyServer)]
    [MemberData(nameof(Seeds))]
    public void Valkey_only_options_work_as_in_valkey(int seed, int respVersion) =>
        DifferentialTestHelpers.Run(
            ReferenceServer.Valkey, seed, respVersion, CommandsPerSeed,
            [.. ValkeyOptions, pool => [pool.Word("SET"), pool.Key(), pool.Value()], pool => [pool.Word("DEL"), pool.Key()]], Readers);

    [RequiresProgram(ReferenceServer.Redis70Server)]
    public void Redis_7_executes_the_stream_of_the_newer_options_and_ends_with_the_same_data()
    {
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        using EngineUnderTest engine = new();
        DifferentialTestCommand digest = DifferentialTestCommand.Of("DEBUG", "DIGEST");
        CommandGenerator generator = new(
            1, [.. ValkeyOptions, .. SortedSetCommandGenerators.Redis8, .. BitmapCommandGenerators.Redis8], ReferenceServer.Valkey);
        foreach (DifferentialTestCommand request in generator.Steps(3000).SelectMany(step => step.Requests))
        {
            engine.Execute(request);
        }

        // Store a sorted set that is large enough to be replicated in several batches, and whose first scores are -0.
        engine.Execute(DifferentialTestCommand.Of(["SADD", "many", .. Enumerable.Range(0, 1100).Select(number => $"m{number}")]));
        engine.Execute(DifferentialTestCommand.Of("ZUNIONSTORE", "zeros", "1", "many", "WEIGHTS", "-0", "AGGREGATE", "COUNT"));
        foreach (DifferentialTestCommand[] commands in engine.Propagated().Chunk(100))
        {
            Assert.DoesNotContain(connection.Execute([.. commands]), reply => reply[0] == '-');
        }

        Assert.Equal(engine.Execute(digest), connection.Execute([digest])[0]);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void Doubles_have_the_digits_of_redis_8_in_replies_scripts_and_digests()
    {
        const string Script = "local n = tonumber(ARGV[1]) return {redis.call('ECHO', n), {double = n}, redis.call('ZSCORE', 'z', ARGV[1])}";
        Random random = new(1);
        string[] numbers =
        [
            .. Enumerable.Range(0, 1000 * DifferentialTestHelpers.RoundsOr(5))
                .Select(i => (i % 4) switch
                {
                    0 => BitConverter.Int64BitsToDouble(random.NextInt64()),
                    1 => Math.ScaleB(random.Next(-3, 4), random.Next(-1074, 1020)),
                    2 => random.Next(-99_999, 99_999) * Math.Pow(10, random.Next(-12, 25)),
                    _ => random.NextDouble() * Math.Pow(10, random.Next(-8, 22)),
                })
                .Where(double.IsFinite)
                .Select(number => number.ToString("R", CultureInfo.InvariantCulture)),
        ];
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88);
        using DifferentialRun run = new(redis, respVersion: 3, ["ZRANGE", "0", "-1", "WITHSCORES"]);
        IEnumerable<DifferentialTestCommand> requests = numbers.Select(number => DifferentialTestCommand.Of("ZADD", "z", number, number))
            .Concat(numbers.Take(300).Concat(["inf", "-inf", "nan", "1e23"]).Select(number => DifferentialTestCommand.Of("EVAL", Script, "0", number)));
        string? difference = run.Difference([new CommandOrTransaction([.. requests])]);
        Assert.True(difference is null, difference);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    public void The_simd_switch_of_pfdebug_is_answered_as_by_redis_8()
    {
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88);
        using RawConnection connection = redis.Connect();
        using EngineUnderTest engine = new(RedisVersion.Redis88);

        // The invalid PFDEBUG argument comes last, because Redis sends a second reply after its error.
        foreach (DifferentialTestCommand request in ((string[])["OFF", "on", "bogus"]).Select(word => DifferentialTestCommand.Of("PFDEBUG", "SIMD", word)))
        {
            Assert.Equal(Encoding.ASCII.GetString(connection.Execute([request])[0]), Encoding.ASCII.GetString(engine.Execute(request)));
        }
    }
}
