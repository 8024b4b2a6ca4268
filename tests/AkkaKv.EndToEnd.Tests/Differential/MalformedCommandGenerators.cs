using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Tests.Commands;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Generates each command's sample request with one mistake or oddity: an out-of-range number, another key, another command's keyword, a repeated option, or a
/// missing or extra argument.
/// </summary>
internal static class MalformedCommandGenerators
{
    private static readonly CommandGroup[] Groups =
    [
        CommandGroup.String, CommandGroup.List, CommandGroup.Set, CommandGroup.SortedSet, CommandGroup.Hash, CommandGroup.HyperLogLog, CommandGroup.Geo,
        CommandGroup.Stream,
        CommandGroup.Bitmap,
    ];

    /// <summary>Commands that block, or depend on time, randomness or hash table order.</summary>
    private static readonly string[] Excluded =
    [
        "set", "setex", "psetex", "getex", "spop", "hscan", "sscan", "zscan", "blmove", "blmpop", "blpop", "brpop", "brpoplpush", "bzmpop", "bzpopmax",
        "bzpopmin", "pfdebug", "pfselftest",
        "xread", "xreadgroup", "xclaim", "xautoclaim", "xpending", "xinfo", "xgroup", "msetex", "increx", "hsetex", "hgetex", "hexpire", "hpexpire",
        "hexpireat", "hpexpireat", "httl",
        "hpttl", "hexpiretime", "hpexpiretime",
    ];

    private static readonly string[] Odd =
    [
        "", "0", "-1", "1", "2", "abc", "nan", "inf", "-inf", "+inf", "1e400", "9223372036854775807", "-9223372036854775808", "9223372036854775808",
        "4294967296", "1.5", "01", " 1",
        "\0", "\xff", "s", "n", "l", "z", "m", "h", "x", "g", "(1", "[a", "-", "+", "(", "[", "1-1", "1-", "-1-1", "18446744073709551615",
        "18446744073709551615-18446744073709551615",
        "18446744073709551616", "=", "~",
    ];

    private static readonly string[] Words =
    [
        "NX", "XX", "GT", "LT", "CH", "INCR", "COUNT", "LIMIT", "WITHSCORES", "WITHVALUES", "REV", "BYSCORE", "BYLEX", "AGGREGATE", "WEIGHTS", "STORE", "ASC",
        "DESC", "ANY", "WITHCOORD",
        "WITHDIST", "WITHHASH", "MAXLEN", "MINID", "NOMKSTREAM", "RANK", "IDX", "LEN", "BYTE", "BIT", "OVERFLOW", "GET", "SET", "SUM", "MIN", "MAX", "LEFT",
        "RIGHT", "km", "FROMMEMBER",
    ];

    public static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] All = Of(RedisVersion.Redis70, Groups);

    /// <summary>
    /// Returns generators that vary the sample requests of the given command groups. Only requests that the given Redis version supports are used.
    /// </summary>
    public static Func<ArgumentPool, IEnumerable<byte[]>>[] Of(RedisVersion version, params CommandGroup[] groups)
    {
        string[][] requests =
        [
            .. ServedCommandSamples.All
                .Where(sample => CommandTable.Default.FindServed(Encoding.ASCII.GetBytes(sample.Row)) is { } row
                    && groups.Contains(row.Group) && !ReferenceServerSyntaxFilter.IsNewer(row.Since, version) && !Excluded.Contains(sample.Row.Split('|')[0]))
                .SelectMany(sample => (string[])[sample.Request, .. sample.Before])
                .Select(request => request.Split(' '))
                .Where(request => !Excluded.Contains(request[0], StringComparer.OrdinalIgnoreCase) && ReferenceServerSyntaxFilter.IsKnown(version, request)),
        ];
        Func<ArgumentPool, IEnumerable<byte[]>> withOddity = pool => WithOddity(pool, requests);
        return [pool => pool.Pick<string[]>(requests).Select(ArgumentPool.Bytes), withOddity, withOddity, withOddity];
    }

    private static IEnumerable<byte[]> WithOddity(ArgumentPool pool, string[][] requests)
    {
        List<string> request = [.. pool.Pick<string[]>(requests)];
        int position = pool.Random.Next(1, request.Count + 1);
        switch (pool.Random.Next(8))
        {
            case < 4 when position < request.Count:
                request[position] = pool.Pick<string>(Odd);
                break;
            case 4 when position < request.Count:
                request.RemoveAt(position);
                break;
            case 5 when position < request.Count:
                request.Insert(position, request[position]);
                break;
            case 6:
                string word = pool.Pick<string>(Words);
                string[] option = pool.Chance(30) ? [word, "1", word, "2"] : [word, pool.Pick<string>("1", "0", "-1", "a", "s")];
                request.AddRange(option);
                break;
            default:
                request.Add(pool.Pick<string>(Words));
                break;
        }

        return request.Select(ArgumentPool.Bytes);
    }
}
