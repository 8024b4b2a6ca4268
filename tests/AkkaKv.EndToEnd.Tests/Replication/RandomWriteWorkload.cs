using System.Buffers;
using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>
/// Generates a random write load, reproducible from a seed. It covers all data types, expiries, transactions and scripts, and includes invalid commands.
/// </summary>
internal static class RandomWriteWorkload
{
    private const int Together = 100;

    private static readonly string[] Scripts =
    [
        "redis.call('SET', KEYS[1], ARGV[1]); redis.call('PEXPIRE', KEYS[1], 100000); return redis.call('INCR', KEYS[2])",
        "for i = 1, 5 do redis.call('RPUSH', KEYS[1], ARGV[1] .. i) end; return redis.call('LTRIM', KEYS[1], -20, -1)",
        "redis.call('HSET', KEYS[1], ARGV[1], redis.call('TIME')[1]); return redis.call('SPOP', KEYS[2])",
        "redis.call('SET', KEYS[1], 'half'); return redis.error_reply('in the middle')",
    ];

    /// <summary>Writes until cancelled, or until <paramref name="count"/> commands are answered.</summary>
    public static async Task RunAsync(IRespTestServer server, int seed, int count, CancellationToken stop = default)
    {
        var generator = new CommandGenerator(seed,
        [
            .. StringCommandGenerators.All, .. BitmapCommandGenerators.All, .. KeyCommandGenerators.All, .. ListCommandGenerators.All,
            .. HashCommandGenerators.All, .. SetCommandGenerators.All,
            .. SortedSetCommandGenerators.All, .. StreamCommandGenerators.All, .. GeoCommandGenerators.All, .. HyperLogLogCommandGenerators.All, Script,
            Script, Script,
        ]);
        using var connection = await RespConnection.OpenAsync(server.Port);
        var output = new ArrayBufferWriter<byte>();
        foreach (var requests in generator.Steps(count).SelectMany(step => step.Requests).Chunk(Together))
        {
            if (stop.IsCancellationRequested)
            {
                return;
            }

            output.Clear();
            foreach (var request in requests)
            {
                request.WriteTo(output);
            }

            await connection.SendRawAsync(output.WrittenMemory);
            for (var index = 0; index < requests.Length; index++)
            {
                await connection.ReceiveAsync();
            }
        }
    }

    /// <summary>Waits until two servers have the same replication id, offset and data.</summary>
    public static Task SettleAsync(IRespTestServer master, IRespTestServer replica) => Eventually.TrueAsync(
        $"{replica.Port} has what {master.Port} has",
        async () => await StateAsync(master) == await StateAsync(replica),
        TimeSpan.FromSeconds(60));

    private static async Task<(string?, string?, string)> StateAsync(IRespTestServer server) => (
        await server.InfoAsync("replication", "master_replid"),
        await server.InfoAsync("replication", "master_repl_offset"),
        await server.CallAsync("DEBUG", "DIGEST"));

    private static IEnumerable<byte[]> Script(ArgumentPool pool) =>
    [
        .. DifferentialTestCommand.Of("EVAL", pool.Pick<string>(Scripts), "2").Arguments, pool.Key(), pool.Key(), pool.Value(),
    ];
}
