using System.Globalization;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Generates random set commands, and a few that overwrite their keys. Random pops are only generated if the set has one member or all members are popped;
/// otherwise the two servers would be left with different sets.
/// </summary>
internal static class SetCommandGenerators
{
    private const string SingleKey = "single";

    public static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] All =
    [
        pool => [pool.Word("SADD"), pool.Key(), .. StringCommandGenerators.Several(pool, () => Member(pool))],
        pool => [pool.Word("SADD"), pool.Key(), .. StringCommandGenerators.Several(pool, () => Member(pool))],
        pool => [pool.Word("SADD"), pool.Key(), .. StringCommandGenerators.Several(pool, () => Integer(pool))],
        pool => [pool.Word("SADD"), pool.Key(), .. StringCommandGenerators.Several(pool, () => Integer(pool))],
        pool => [pool.Word("SADD"), pool.Key(), .. StringCommandGenerators.Several(pool, () => Integer(pool))],
        pool => [pool.Word("SADD"), pool.Key(), .. pool.Chance(20) ? Many(pool) : []],
        pool => [pool.Word("SREM"), pool.Key(), .. StringCommandGenerators.Several(pool, () => Member(pool))],
        pool => [pool.Word("SREM"), pool.Key(), .. StringCommandGenerators.Several(pool, () => Integer(pool))],
        pool => [pool.Word("SREM"), pool.Key(), .. pool.Chance(30) ? Many(pool) : []],
        pool => [pool.Word("SISMEMBER"), pool.Key(), Member(pool)],
        pool => [pool.Word("SMISMEMBER"), pool.Key(), .. StringCommandGenerators.Several(pool, () => Member(pool))],
        pool => [pool.Word("SCARD"), pool.Key()],
        pool => [pool.Word("SMEMBERS"), pool.Key()],
        pool => [pool.Word("SMOVE"), pool.Key(), pool.Key(), Member(pool)],
        pool => [pool.Word("SMOVE"), pool.Key(), pool.Key(), Integer(pool)],
        pool => [pool.Word("SPOP"), pool.Key(), PopCount(pool)],
        pool => [pool.Word("SPOP"), ArgumentPool.Bytes(SingleKey)],
        pool => [pool.Word("SPOP"), ArgumentPool.Bytes(SingleKey), pool.Number(0, 3)],
        pool => [pool.Word("SRANDMEMBER"), ArgumentPool.Bytes(SingleKey), .. pool.Chance(70) ? [DrawCount(pool, 5)] : Array.Empty<byte[]>()],
        pool => [pool.Word("SADD"), ArgumentPool.Bytes(SingleKey), ArgumentPool.Bytes("only")],
        pool => [pool.Word("SRANDMEMBER"), pool.Key()],
        pool => [pool.Word("SRANDMEMBER"), pool.Key(), DrawCount(pool, 20)],
        pool => [pool.Word("SINTER"), .. StringCommandGenerators.Several(pool, pool.Key)],
        pool => [pool.Word("SUNION"), .. StringCommandGenerators.Several(pool, pool.Key)],
        pool => [pool.Word("SDIFF"), .. StringCommandGenerators.Several(pool, pool.Key)],
        pool => [pool.Word("SINTERSTORE"), pool.Key(), .. StringCommandGenerators.Several(pool, pool.Key)],
        pool => [pool.Word("SUNIONSTORE"), pool.Key(), .. StringCommandGenerators.Several(pool, pool.Key)],
        pool => [pool.Word("SDIFFSTORE"), pool.Key(), .. StringCommandGenerators.Several(pool, pool.Key)],
        pool => [pool.Word("SDIFFSTORE"), pool.Key(), pool.Key()],
        pool => [pool.Word("SINTERCARD"), .. Counted(pool), .. Limit(pool)],
        pool => [pool.Word("SSCAN"), pool.Key(), .. ScanOptions(pool)],
        pool => [pool.Word("OBJECT"), pool.Word("ENCODING"), pool.Key()],
        pool => [pool.Word("TYPE"), pool.Key()],
        pool => [pool.Word("DEL"), pool.Key()],
        pool => [pool.Word("COPY"), pool.Key(), pool.Key(), .. pool.Chance(50) ? [pool.Word("REPLACE")] : Array.Empty<byte[]>()],
        pool => pool.Chance(50) ? [pool.Word("RENAME"), pool.Key(), pool.Key()] : [pool.Word("MOVE"), pool.Key(), pool.Number(0, 4)],
        pool => pool.Chance(20) ? [pool.Word("SET"), pool.Key(), pool.Value()] : [pool.Word("EXPIRE"), pool.Key(), pool.Seconds()],
    ];

    /// <summary>Whether changing the command's arguments could make its result random, so that Redis and AkkaKv would differ by chance.</summary>
    public static bool IsFragile(List<byte[]> arguments)
    {
        DifferentialTestCommand request = new([.. arguments]);
        return request.Name is "SPOP" or "SRANDMEMBER" || (arguments.Count > 1 && arguments[1].AsSpan().SequenceEqual(ArgumentPool.Bytes(SingleKey)));
    }

    private static byte[] Member(ArgumentPool pool) => pool.Random.Next(20) switch
    {
        0 => pool.Value(),
        1 => pool.OddNumber(),
        2 => pool.Letters(pool.Random.Next(60, 70)),
        < 12 => Integer(pool),
        _ => ArgumentPool.Bytes($"m{pool.Random.Next(20)}"),
    };

    private static byte[] Integer(ArgumentPool pool) => ArgumentPool.Bytes((pool.Random.Next(20) switch
    {
        0 => pool.Random.NextInt64(),
        < 3 => pool.Random.Next(60_000, 60_010),
        _ => pool.Random.Next(-5, 20),
    }).ToString(CultureInfo.InvariantCulture));

    private static IEnumerable<byte[]> Many(ArgumentPool pool)
    {
        int first = pool.Random.Next(-300, 300);
        string prefix = pool.Chance(70) ? "" : "m";
        return Enumerable.Range(first, pool.Pick(60, 130, 200, 400)).Select(number => ArgumentPool.Bytes($"{prefix}{number}"));
    }

    private static byte[] PopCount(ArgumentPool pool) => pool.Random.Next(10) switch
    {
        0 => Refused(pool),
        < 6 => ArgumentPool.Bytes("0"),
        _ => ArgumentPool.Bytes("100000"),
    };

    /// <summary>Draws a count argument, but never a large negative one, which would keep Redis busy forever.</summary>
    private static byte[] DrawCount(ArgumentPool pool, int bound) =>
        pool.Chance(85) ? ArgumentPool.Bytes($"{pool.Random.Next(-bound, bound)}") : Refused(pool);

    private static byte[] Refused(ArgumentPool pool) =>
        ArgumentPool.Bytes(pool.Pick<string>("", "abc", "1.5", "01", " 1", "-9223372036854775808", "9223372036854775808"));

    private static IEnumerable<byte[]> Counted(ArgumentPool pool)
    {
        List<byte[]> keys = [.. StringCommandGenerators.Several(pool, pool.Key)];
        return [pool.Chance(90) ? ArgumentPool.Bytes($"{keys.Count}") : pool.Number(-1, 4), .. keys];
    }

    private static IEnumerable<byte[]> Limit(ArgumentPool pool) =>
        pool.Chance(50) ? [pool.Word("LIMIT"), pool.Number(-1, 5)] : pool.Chance(10) ? [pool.Word("LIMIT")] : [];

    private static IEnumerable<byte[]> ScanOptions(ArgumentPool pool)
    {
        // Use a COUNT large enough to scan the whole set in one call, so that differences in hash table order between the two servers do not matter.
        yield return ArgumentPool.Bytes(pool.Chance(90) ? "0" : pool.Pick<string>("", "abc", "99999999999999999999"));
        yield return pool.Word("COUNT");
        yield return ArgumentPool.Bytes(pool.Chance(95) ? "10000" : pool.Pick<string>("0", "-1", "x"));
        if (pool.Chance(40))
        {
            yield return pool.Word("MATCH");
            yield return pool.Chance(50) ? pool.Pattern() : ArgumentPool.Bytes(pool.Pick<string>("m*", "*1*", "-*", "[0-9]"));
        }
    }
}
