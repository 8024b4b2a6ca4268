using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Generates random string commands that were added after Redis 7.0. Only a few distinct values are used, so that conditions such as IFEQ are often true.
/// </summary>
internal static class Redis8StringCommandGenerators
{
    /// <summary>Sample digests for conditional string commands: those of the values "1" and "2", and one that matches no value.</summary>
    private static readonly string[] Digests = ["65cd25028f98f158", "65CD25028F98F158", "fb95a7322f5da314", "zzzzzzzzzzzzzzzz"];

    public static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] All =
    [
        pool => [pool.Word("SET"), pool.Key(), Small(pool)],
        pool => [pool.Word("SET"), pool.Key(), Small(pool), .. Shuffled(pool, Comparison(pool), Maybe(pool, 30, "GET"), Expiry(pool, "KEEPTTL"))],
        pool => pool.Peer == ReferenceServer.Valkey
            ? [pool.Word("DELIFEQ"), pool.Key(), Small(pool)]
            : [pool.Word("DELEX"), pool.Key(), .. pool.Chance(80) ? Comparison(pool) : []],
        pool => [pool.Word(pool.Peer == ReferenceServer.Valkey ? "GET" : "DIGEST"), pool.Key()],
        MultiSet,
        Increment,
        Increment,
    ];

    /// <summary>With the given probability returns one of the words as an argument, and otherwise no argument.</summary>
    public static byte[][] Maybe(ArgumentPool pool, int percent, params ReadOnlySpan<string> words) =>
        pool.Chance(percent) ? [pool.Word(pool.Pick(words))] : [];

    public static IEnumerable<byte[]> Shuffled(ArgumentPool pool, params byte[][][] options)
    {
        pool.Random.Shuffle(options);
        return options.SelectMany(option => option);
    }

    private static byte[] Small(ArgumentPool pool) => ArgumentPool.Bytes(pool.Random.Next(1, 4).ToString(CultureInfo.InvariantCulture));

    private static byte[][] Comparison(ArgumentPool pool) => pool.Peer == ReferenceServer.Valkey ? [pool.Word("IFEQ"), Small(pool)]
        : pool.Chance(50) ? [pool.Word(pool.Pick("IFEQ", "IFNE")), Small(pool)]
        : [pool.Word(pool.Pick("IFDEQ", "IFDNE")), ArgumentPool.Bytes(pool.Pick<string>(Digests))];

    private static byte[][] Expiry(ArgumentPool pool, string without) => pool.Random.Next(8) switch
    {
        0 => [pool.Word("EX"), pool.Seconds()],
        1 => [pool.Word("PX"), pool.Milliseconds()],
        2 => [pool.Word("EXAT"), pool.UnixSeconds()],
        3 => [pool.Word("PXAT"), pool.UnixMilliseconds()],
        4 => [pool.Word(without)],
        _ => [],
    };

    private static IEnumerable<byte[]> MultiSet(ArgumentPool pool)
    {
        byte[][] pairs = [.. StringCommandGenerators.Several(pool, pool.Key, pool.Value)];
        int count = (pairs.Length / 2) + (pool.Chance(5) ? pool.Pick(-1, 1) : 0);
        return [pool.Word("MSETEX"), ArgumentPool.Bytes(count.ToString(CultureInfo.InvariantCulture)), .. pairs,
            .. Shuffled(pool, Maybe(pool, 40, "NX", "XX"), Expiry(pool, "KEEPTTL"))];
    }

    private static IEnumerable<byte[]> Increment(ArgumentPool pool)
    {
        if (pool.Peer == ReferenceServer.Valkey)
        {
            return [pool.Word("INCR"), pool.Key()];
        }

        bool isFloat = pool.Chance(30);
        byte[][] Option(int percent, string word, int low, int high) =>
            pool.Chance(percent) ? [pool.Word(word), isFloat && pool.Chance(60) ? pool.Float() : pool.Number(low, high)] : [];
        return
        [
            pool.Word("INCREX"), pool.Key(),
            .. Shuffled(
                pool, Option(isFloat ? 100 : 70, isFloat ? "BYFLOAT" : "BYINT", -9, 9), Option(40, "LBOUND", -9, 4), Option(40, "UBOUND", 0, 12),
                Maybe(pool, 40, "SATURATE"),
                Expiry(pool, "PERSIST"), Maybe(pool, 15, "ENX")),
        ];
    }
}
