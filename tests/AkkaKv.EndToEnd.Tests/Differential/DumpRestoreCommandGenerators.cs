namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Generates random DUMP and RESTORE commands, with all options and with valid and corrupt payloads of every data type.</summary>
internal static class DumpRestoreCommandGenerators
{
    /// <summary>Returns command generators that use DUMP payloads made by a real Redis.</summary>
    /// <param name="payloads">Payloads that DUMP returned on a real Redis.</param>
    public static Func<ArgumentPool, IEnumerable<byte[]>>[] All(byte[][] payloads) =>
    [
        pool => [pool.Word("RESTORE"), pool.Key(), Ttl(pool), Payload(pool, payloads), .. Options(pool)],
        pool => [pool.Word("RESTORE"), pool.Key(), ArgumentPool.Bytes("0"), Payload(pool, payloads), pool.Word("REPLACE")],
        pool => [pool.Word("RESTORE"), pool.Key(), ArgumentPool.Bytes("0"), Payload(pool, payloads), pool.Word("REPLACE")],
        pool => [pool.Word("RESTORE"), pool.Key(), pool.UnixMilliseconds(), Payload(pool, payloads), pool.Word("REPLACE"), pool.Word("ABSTTL")],
        pool => [pool.Word("RESTORE"), pool.Key(), pool.UnixMilliseconds(), Payload(pool, payloads), pool.Word("ABSTTL"), pool.Word("REPLACE")],
        pool => [pool.Word("DEL"), pool.Key()],
        pool => [pool.Word("DEBUG"), pool.Word("DIGEST-VALUE"), pool.Key(), pool.Key(), pool.Key()],
        // Draw DEBUG DIGEST rarely, because it reads all data and is compared at the end anyway.
        pool => pool.Chance(10) ? [pool.Word("DEBUG"), pool.Word("DIGEST")] : [pool.Word("TYPE"), pool.Key()],
        pool => [pool.Word("OBJECT"), pool.Word("ENCODING"), pool.Key()],
        pool => pool.Chance(20) ? [pool.Word("SET"), pool.Key(), pool.Value()] : [pool.Word("PERSIST"), pool.Key()],
        pool => [pool.Word("RENAME"), pool.Key(), pool.Key()],
    ];

    private static byte[] Ttl(ArgumentPool pool) =>
        ArgumentPool.Bytes(pool.Chance(70) ? "0" : pool.Pick<string>("-1", "abc", "", "1.5", "99999999999999999999"));

    private static byte[] Payload(ArgumentPool pool, byte[][] payloads)
    {
        byte[] payload = [.. pool.Pick<byte[]>(payloads)];
        switch (pool.Random.Next(12))
        {
            case 0:
                payload[pool.Random.Next(payload.Length)] ^= 1;
                break;
            case 1:
                payload = payload[..pool.Random.Next(payload.Length)];
                break;
        }

        return payload;
    }

    private static IEnumerable<byte[]> Options(ArgumentPool pool)
    {
        for (int count = pool.Random.Next(4); count > 0; count--)
        {
            switch (pool.Random.Next(5))
            {
                case 0:
                    yield return pool.Word("IDLETIME");
                    yield return pool.Number(-3, 100_000);
                    break;
                case 1:
                    yield return pool.Word("FREQ");
                    yield return pool.Number(-3, 300);
                    break;
                default:
                    yield return pool.Word(pool.Pick<string>("REPLACE", "REPLACE", "bogus", "IDLETIME", "FREQ"));
                    break;
            }
        }
    }
}
