using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Generates random hash commands of the kinds added after Redis 7.0. Every expiry time is in the past or far in the future, so no field expires during a test
/// run.
/// </summary>
/// <remarks>Field expiry times are not queried in seconds from Valkey, because it rounds to the nearest second while Redis rounds up.</remarks>
internal static class FieldExpiryCommandGenerators
{
    public static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] All =
    [
        Set,
        Set,
        pool => [pool.Word("HGETEX"), pool.Key(), .. Arrange(pool, Fields(pool), Expiry(pool, "PERSIST"))],
        pool => [pool.Word("HGETDEL"), pool.Key(), .. Fields(pool)],
        pool => [pool.Word("HPERSIST"), pool.Key(), .. Fields(pool)],
        pool => [pool.Word("HEXPIREAT"), pool.Key(), Time(pool, 2_000_000_000), .. Arrange(pool, Fields(pool), Condition(pool))],
        pool => [pool.Word("HPEXPIREAT"), pool.Key(), Time(pool, 2_000_000_000_000), .. Arrange(pool, Fields(pool), Condition(pool))],
        pool => [pool.Word(pool.Peer == ReferenceServer.Valkey || pool.Chance(50) ? "HPEXPIRETIME" : "HEXPIRETIME"), pool.Key(), .. Fields(pool)],
        pool => [pool.Word(pool.Pick("HINCRBY", "HINCRBYFLOAT", "HSET")), pool.Key(), Field(pool), pool.Number(-9, 9)],
    ];

    private static IEnumerable<byte[]> Set(ArgumentPool pool) =>
    [
        pool.Word("HSETEX"), pool.Key(),
        .. Arrange(
            pool, Fields(pool, () => pool.Chance(90) ? pool.Number(0, 99) : pool.Value()),
            Redis8StringCommandGenerators.Maybe(pool, pool.Peer == ReferenceServer.Valkey ? 30 : 0, "NX", "XX"),
            Redis8StringCommandGenerators.Maybe(pool, 30, "FNX", "FXX"), Expiry(pool, "KEEPTTL")),
    ];

    /// <summary>Orders a command's fields and options. Valkey requires the fields last.</summary>
    private static IEnumerable<byte[]> Arrange(ArgumentPool pool, byte[][] fields, params byte[][][] options) =>
        pool.Peer == ReferenceServer.Valkey
            ? [.. Redis8StringCommandGenerators.Shuffled(pool, options), .. fields]
            : Redis8StringCommandGenerators.Shuffled(pool, [fields, .. options]);

    private static byte[] Field(ArgumentPool pool) => ArgumentPool.Bytes(pool.Pick("f0", "1", "f2", "3", "f4"));

    private static byte[][] Fields(ArgumentPool pool, Func<byte[]>? value = null)
    {
        byte[][] items = value is null
            ? [.. StringCommandGenerators.Several(pool, () => Field(pool))]
            : [.. StringCommandGenerators.Several(pool, () => Field(pool), value)];
        return [pool.Word("FIELDS"), Number(value is null ? items.Length : items.Length / 2), .. items];
    }

    private static byte[][] Condition(ArgumentPool pool) => pool.Peer == ReferenceServer.Valkey && pool.Chance(20)
        ? [pool.Word("XX"), pool.Word(pool.Pick("GT", "LT"))]
        : Redis8StringCommandGenerators.Maybe(pool, 50, "NX", "XX", "GT", "LT");

    /// <summary>
    /// Generates an expiry option. Only absolute times are used, because relative ones depend on each server's clock and cannot be compared exactly.
    /// </summary>
    private static byte[][] Expiry(ArgumentPool pool, string without) => pool.Random.Next(7) switch
    {
        0 or 1 => [pool.Word("EXAT"), Time(pool, 2_000_000_000)],
        2 or 3 => [pool.Word("PXAT"), Time(pool, 2_000_000_000_000)],
        4 or 5 => [pool.Word(without)],
        _ => [],
    };

    private static byte[] Time(ArgumentPool pool, long far) => Number(pool.Chance(85) ? far + pool.Random.Next(5) : pool.Pick(1, 1_600_000_000));

    private static byte[] Number(long number) => ArgumentPool.Bytes(number.ToString(CultureInfo.InvariantCulture));
}
