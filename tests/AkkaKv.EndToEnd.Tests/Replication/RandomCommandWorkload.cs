using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;
using Generator = System.Func<AkkaKv.EndToEnd.Tests.Differential.ArgumentPool, System.Collections.Generic.IEnumerable<byte[]>>;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>
/// The random commands of the differential tests, from several clients at once. Each client has a database of its own, so a seed gives the same data however
/// they interleave.
/// </summary>
internal sealed class RandomCommandWorkload
{
    private const int CommandsPerRound = 400;

    private static readonly string[] AcrossDatabases = ["SELECT", "FLUSHALL", "FLUSHDB", "SWAPDB", "MOVE"];

    private readonly CommandGenerator[] _clients;

    /// <param name="peer">The kind of server; only commands that it supports are drawn.</param>
    /// <param name="seed">The seed of the random generator.</param>
    public RandomCommandWorkload(ReferenceServer peer, int seed)
    {
        Generator[][] families =
        [
            [.. StringCommandGenerators.All, .. BitmapCommandGenerators.All, .. KeyCommandGenerators.All],
            peer == ReferenceServer.Redis70 ? HashCommandGenerators.All : [.. HashCommandGenerators.All, .. ExpiringFields],
            ListCommandGenerators.All,
            SetCommandGenerators.All,
            SortedSetCommandGenerators.All,
            StreamCommandGenerators.All,
            GeoCommandGenerators.All,
        ];
        if (peer != ReferenceServer.Redis70)
        {
            families = [.. families, Redis8StringCommandGenerators.All,
                [.. HashCommandGenerators.All, .. FieldExpiryCommandGenerators.All, .. FieldExpiryCommandGenerators.All]];
            families = peer == ReferenceServer.Valkey
                ? [.. families, [.. GeoCommandGenerators.All, .. GeoCommandGenerators.Valkey]]
                : [
                    .. families,
                    [.. SortedSetCommandGenerators.All, .. SortedSetCommandGenerators.Redis8],
                    [.. BitmapCommandGenerators.All, .. BitmapCommandGenerators.Redis8],
                    [.. StreamCommandGenerators.All, .. StreamCommandGenerators.Newer, .. StreamCommandGenerators.Idempotent],
                ];
        }

        families = [.. families, [.. SortCommandGenerators.All, .. OddForms]];
        _clients = [.. families.Select((family, index) => new CommandGenerator((seed * 100) + index, family, peer))];
    }

    /// <summary>
    /// Generators of commands for two hashes that still have expiring fields when the test ends. One hash has the compact encoding, and the other is large
    /// enough for a snapshot to save it in parts.
    /// </summary>
    private static Generator[] ExpiringFields =>
    [
        pool => Words($"HSET small f{pool.Random.Next(8)} {pool.Random.Next(100)}"),
        pool => Words($"HSET large {string.Join(' ', Enumerable.Range(pool.Random.Next(5000), 100).Select(number => $"f{number} 1"))} f1 1"),
        pool => Words($"HPEXPIREAT {Hash(pool)} {4_000_000_000_000 + pool.Random.Next(5)} FIELDS 2 f{pool.Random.Next(8)} f{pool.Random.Next(5000)}"),
        pool => Words($"HEXPIRE {Hash(pool)} {pool.Random.Next(1000, 9000)} FIELDS 2 f{pool.Random.Next(8)} f{pool.Random.Next(5000)}"),
        pool => Words($"HPERSIST {Hash(pool)} FIELDS 1 f{pool.Random.Next(8)}"),
        pool => Words($"{pool.Pick("HINCRBY", "HINCRBYFLOAT")} {Hash(pool)} f{pool.Random.Next(8)} 2"),
    ];

    /// <summary>Generators of commands with unusual arguments that Redis 7.0 accepts but some other servers refuse.</summary>
    private static Generator[] OddForms =>
    [
        pool => Words($"LREM l0 {long.MinValue} {pool.Random.Next(20)}"),
        pool => Words($"ZINCRBY scores 0x{pool.Random.Next(20)} m{pool.Random.Next(20)}"),
        pool => Words($"ZREMRANGEBYSCORE scores (\t0 \t{pool.Random.Next(9)}"),
        pool => Words($"XADD ids {pool.Random.Next(4, 6)} f v"),
        pool => Words("XDEL ids 4 5"),
        pool => Words($"XSETID ids {pool.Pick("2", "3 MAXDELETEDID 1")}"),
    ];

    /// <summary>Sends one round of random commands from every test client. The task completes when all have been answered.</summary>
    public Task RoundAsync(int port) => Task.WhenAll(_clients.Select((client, database) => Task.Run(() =>
    {
        using var connection = new RawConnection(port);
        var requests = client.Steps(CommandsPerRound).SelectMany(step => step.Requests).Where(request => !AcrossDatabases.Contains(request.Name));
        connection.Execute([DifferentialTestCommand.Of("SELECT", $"{ServerDataSetReader.Databases - 1 - database}"), .. requests]);
    })));

    private static string Hash(ArgumentPool pool) => pool.Pick("small", "large");

    private static IEnumerable<byte[]> Words(string command) => command.Split(' ').Select(ArgumentPool.Bytes);
}
