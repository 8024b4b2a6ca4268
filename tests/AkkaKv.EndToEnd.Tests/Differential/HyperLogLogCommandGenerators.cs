using System.Globalization;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Generates random HyperLogLog commands, including a few that corrupt the stored values.</summary>
internal static class HyperLogLogCommandGenerators
{
    private static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] Harmless =
    [
        pool => [pool.Word("PFADD"), pool.Key(), .. Elements(pool, 6)],
        pool => [pool.Word("PFADD"), pool.Key(), .. Elements(pool, 6)],
        pool => [pool.Word("PFADD"), pool.Key(), .. Elements(pool, pool.Chance(40) ? 600 : 30)],
        pool => [pool.Word("PFADD"), pool.Key(), .. Elements(pool, pool.Chance(20) ? 3000 : 60)],
        pool => [pool.Word("PFCOUNT"), pool.Key()],
        pool => [pool.Word("PFCOUNT"), pool.Key()],
        pool => [pool.Word("PFCOUNT"), .. StringCommandGenerators.Several(pool, pool.Key)],
        pool => [pool.Word("PFMERGE"), pool.Key(), .. StringCommandGenerators.Several(pool, pool.Key)],
        pool => [pool.Word("PFMERGE"), pool.Key()],
        pool => [pool.Word("PFDEBUG"), pool.Word(pool.Pick<string>("DECODE", "ENCODING", "GETREG", "NONE")), pool.Key()],
        pool => [pool.Word("PFDEBUG"), pool.Word(pool.Chance(20) ? "TODENSE" : "ENCODING"), pool.Key()],
        pool => [pool.Word("GET"), pool.Key()],
        pool => [pool.Word("OBJECT"), pool.Word("ENCODING"), pool.Key()],
        pool => [pool.Word("DEL"), pool.Key()],
        pool => pool.Chance(50) ? [pool.Word("SET"), pool.Key(), pool.Value()] : [pool.Word("COPY"), pool.Key(), pool.Key()],
    ];

    public static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] All =
    [
        .. Harmless,
        pool => [pool.Word("SET"), pool.Key(), Imitation(pool)],
        pool => pool.Chance(30) ? [pool.Word("SETRANGE"), pool.Key(), pool.Number(0, 16), pool.Binary(1)] : [pool.Word("DEL"), pool.Key()],
    ];

    /// <summary>
    /// Generators of HyperLogLog commands for tests that replay the replication stream. Each PFADD on a corrupt value adds only one element, because in both
    /// Redis and AkkaKv a PFADD that fails halfway keeps the elements added so far but propagates nothing.
    /// </summary>
    public static readonly Func<ArgumentPool, IEnumerable<byte[]>>[] Replayable =
    [
        .. Harmless,
        pool => [pool.Word("SET"), Damaged, Imitation(pool)],
        pool => [pool.Word("PFADD"), Damaged, pool.Number(0, 1000)],
        pool => [pool.Word("PFCOUNT"), Damaged, .. pool.Chance(50) ? [pool.Key()] : Array.Empty<byte[]>()],
        pool => [pool.Word("PFMERGE"), pool.Key(), Damaged],
    ];

    private static byte[] Damaged => ArgumentPool.Bytes("damaged");

    /// <summary>
    /// Whether a generated command uses the deliberately corrupted HyperLogLog as its key. The test must not append an extra element to such a command.
    /// </summary>
    public static bool IsFragile(List<byte[]> arguments) => arguments.Count > 1 && arguments[1].AsSpan().SequenceEqual(Damaged);

    private static IEnumerable<byte[]> Elements(ArgumentPool pool, int most)
    {
        int variety = pool.Pick(10, 1000, 1_000_000);
        for (int left = pool.Random.Next(most); left > 0; left--)
        {
            yield return pool.Chance(90) ? ArgumentPool.Bytes(pool.Random.Next(variety).ToString(CultureInfo.InvariantCulture)) : pool.Value();
        }
    }

    /// <summary>
    /// Generates a sparse HyperLogLog from random run-length opcodes, which seldom cover the registers exactly. No opcode is truncated, because Redis would
    /// then read past the value's end.
    /// </summary>
    private static byte[] Imitation(ArgumentPool pool)
    {
        byte[] header = ArgumentPool.Bytes("HYLL\x01\0\0\0\0\0\0\0\0\0\0\x80");
        header[4] = (byte)(pool.Chance(90) ? 1 : pool.Random.Next(4));
        return pool.Random.Next(4) switch
        {
            0 => [.. header, 0x7F, 0xFF],
            1 => [.. header, 0x84, 0x7F, 0xFE],
            2 => [.. header, .. Runs(pool, 12)],
            _ => [.. header, 0x7F, 0xFF, .. Runs(pool, 3)],
        };
    }

    private static IEnumerable<byte> Runs(ArgumentPool pool, int most)
    {
        for (int left = pool.Random.Next(most); left > 0; left--)
        {
            byte first = pool.Binary(1)[0];
            yield return first;
            if ((first & 0xC0) == 0x40)
            {
                yield return pool.Binary(1)[0];
            }
        }
    }
}
