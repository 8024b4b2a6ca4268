using System.Globalization;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Generates random SORT commands in all forms, and commands that fill the keys that SORT reads. It avoids equal text weights, because Redis's sort is
/// unstable. It also avoids numbers that overflow a double, because Redis 7.0 does not clear errno and then refuses the next SORT too.
/// </summary>
internal static class SortCommandGenerators
{
    public static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] All =
    [
        pool => [pool.Word("RPUSH"), Source(pool, "l"), .. Elements(pool)],
        pool => [pool.Word("LPUSH"), Source(pool, "l"), .. Elements(pool)],
        pool => [pool.Word("SADD"), Source(pool, "s"), .. Elements(pool)],
        pool => [pool.Word("SADD"), Source(pool, "i"), .. StringCommandGenerators.Several(pool, () => pool.Number(-20, 20))],
        pool => [pool.Word("ZADD"), Source(pool, "z"), pool.Number(-9, 9), Long(pool), pool.Number(-9, 9), Long(pool),
            .. StringCommandGenerators.Several(pool, () => pool.Number(-9, 9), () => Element(pool))],
        pool => [pool.Word("SET"), Weight(pool), pool.Chance(97) ? pool.Number(-1000, 1000) : pool.Chance(90) ? Float(pool) : ArgumentPool.Bytes("5\05")],
        pool => [pool.Word("SET"), Weight(pool), pool.Chance(97) ? Text(pool) : pool.OddNumber()],
        pool => [pool.Word("MSET"), .. Weights()],
        pool => [pool.Word("HSET"), Hash(pool), ArgumentPool.Bytes(pool.Pick<string>("f", "g", "f->g")), pool.Number(-1000, 1000)],
        pool => [pool.Word("DEL"), pool.Chance(50) ? Source(pool, pool.Pick<string>("l", "s", "z")) : Weight(pool)],
        pool => [pool.Word("EXPIRE"), Weight(pool), pool.Seconds()],
        pool => [pool.Word("SORT"), AnySource(pool), .. Options(pool)],
        pool => [pool.Word("SORT"), AnySource(pool), .. Options(pool)],
        pool => [pool.Word("SORT"), AnySource(pool), .. Options(pool)],
        pool => [pool.Word("SORT"), AnySource(pool), .. Options(pool), pool.Word("STORE"), Target(pool)],
        pool => [pool.Word("SORT"), AnySource(pool), .. Options(pool), pool.Word("STORE"), Target(pool)],
        pool => [pool.Word("SORT_RO"), AnySource(pool), .. Options(pool)],
        pool => [pool.Word("SORT"), AnySource(pool), pool.Word("BY"), pool.Word("nosort"), .. Options(pool, by: false)],
        pool => [pool.Word("SORT"), AnySource(pool), pool.Word("BY"), pool.Word("nosort"), .. Options(pool, by: false), pool.Word("STORE"), Target(pool)],
        pool => [pool.Word("COMMAND"), pool.Word("GETKEYS"), pool.Word("SORT"), AnySource(pool), .. Options(pool), pool.Word("STORE"), Target(pool)],
        pool => [pool.Word("LRANGE"), Target(pool), pool.Number(0, 1), pool.Number(-2, 0)],
    ];

    private static byte[] Source(ArgumentPool pool, string type) => ArgumentPool.Bytes($"{type}{pool.Random.Next(2)}");

    private static byte[] AnySource(ArgumentPool pool) => pool.Chance(95)
        ? Source(pool, pool.Pick<string>("l", "l", "s", "i", "z"))
        : pool.Chance(50) ? Weight(pool) : Hash(pool);

    private static byte[] Target(ArgumentPool pool) => pool.Chance(70) ? ArgumentPool.Bytes("target") : pool.Chance(50) ? Source(pool, "l") : Weight(pool);

    private static byte[] Element(ArgumentPool pool) => pool.Chance(94) ? pool.Number(-20, 20)
        : pool.Chance(50) ? Text(pool) : pool.Chance(50) ? Float(pool) : pool.OddNumber();

    /// <summary>
    /// Generates a number whose text is too long for a compact sorted set. This forces the large encoding on both servers: Redis's SORT always converts a
    /// sorted set to that encoding, whereas AkkaKv's does not.
    /// </summary>
    private static byte[] Long(ArgumentPool pool) => ArgumentPool.Bytes(new string('0', 70) + pool.Random.Next(20).ToString(CultureInfo.InvariantCulture));

    private static byte[] Float(ArgumentPool pool) => ArgumentPool.Bytes(
        pool.Pick<string>("1.5", "-3.25", "0.1", "1e3", "-1E-2", "inf", "-infinity", "nan", "abc", "", " 1", "1 ", "0x1p4", ".5", "+7", "1e"));

    private static byte[] Text(ArgumentPool pool) => pool.Letters(pool.Random.Next(1, 6));

    private static IEnumerable<byte[]> Elements(ArgumentPool pool) =>
        Enumerable.Range(0, pool.Random.Next(1, 6)).Select(_ => Element(pool));

    private static byte[] Weight(ArgumentPool pool) => ArgumentPool.Bytes($"w_{pool.Random.Next(-20, 20).ToString(CultureInfo.InvariantCulture)}");

    private static byte[] Hash(ArgumentPool pool) => ArgumentPool.Bytes($"h_{pool.Random.Next(-20, 20).ToString(CultureInfo.InvariantCulture)}");

    /// <summary>Generates a distinct SORT weight for every number. The weights sort differently as numbers and as text.</summary>
    private static IEnumerable<byte[]> Weights()
    {
        for (int number = -20; number <= 20; number++)
        {
            yield return ArgumentPool.Bytes($"u_{number.ToString(CultureInfo.InvariantCulture)}");
            yield return ArgumentPool.Bytes($"{((number + 20) * 17 % 41).ToString(CultureInfo.InvariantCulture)}.{number + 20}");
        }
    }

    private static IEnumerable<byte[]> Options(ArgumentPool pool, bool by = true)
    {
        // Never combine ALPHA with BY, so that an alphabetical SORT compares the members themselves, which are certain to differ in a collection without
        // duplicates.
        bool alphabetic = pool.Chance(30);
        if (alphabetic)
        {
            yield return pool.Word("ALPHA");
        }
        else if (by && pool.Chance(50))
        {
            yield return pool.Word("BY");
            yield return ArgumentPool.Bytes(pool.Pick<string>("w_*", "w_*", "u_*", "u_*", "h_*->f", "h_*->g", "h_*->f->g", "h_*->", "w_*->f", "*"));
        }

        if (pool.Chance(40))
        {
            yield return pool.Word(pool.Chance(70) ? "DESC" : "ASC");
        }

        if (pool.Chance(40))
        {
            yield return pool.Word("LIMIT");
            yield return pool.Chance(95) ? pool.Number(-2, 8) : pool.OddNumber();
            yield return pool.Chance(95) ? pool.Number(-2, 8) : pool.OddNumber();
        }

        for (int left = pool.Chance(40) ? pool.Random.Next(1, 4) : 0; left > 0; left--)
        {
            yield return pool.Word("GET");
            yield return ArgumentPool.Bytes(pool.Pick<string>("#", "#", "w_*", "u_*", "h_*->f", "h_*->g", "h_*", "nothing", "*", "w_*->f", "##"));
        }

        if (pool.Chance(3))
        {
            yield return pool.Word(pool.Pick<string>("BY", "GET", "LIMIT", "STORE", "bogus"));
        }
    }
}
