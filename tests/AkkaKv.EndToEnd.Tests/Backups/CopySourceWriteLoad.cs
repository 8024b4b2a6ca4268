using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>Sends writes of all types to every node; nodes that do not own the key refuse them. Most of the writes are not idempotent.</summary>
internal sealed class CopySourceWriteLoad : IDisposable
{
    /// <summary>Templates of the write commands: # stands for the name of a group of keys, and % for a number.</summary>
    private static readonly string[] Writes =
    [
        "INCR #counter", "APPEND #text %", "SET #lasting % EX 3600", "SET #brief % PX 5", "INCRBYFLOAT #float 0.1", "SETBIT #bits % 1", "PFADD #visitors %",
        "PFCOUNT #visitors",
        "RPUSH #list % a%", "LMOVE #list #done LEFT RIGHT", "SADD #set % m%", "SPOP #set", "SADD #numbers %", "SUNIONSTORE #union #set #numbers",
        "ZINCRBY #scores 1.1 %", "GEOADD #places 13.% 52.% p%",
        "HINCRBY #hash count 1", "HSET #hash f% % brief 1", "HEXPIRE #hash 3600 FIELDS 1 f%", "HPEXPIRE #hash 5 FIELDS 1 brief",
        "XADD #stream MAXLEN 50 * n %", "XGROUP CREATE #stream readers 0", "XREADGROUP GROUP readers r% COUNT 1 STREAMS #stream >",
        "MULTI", "MSET #a % #b %", "RENAME #a #c", "EXEC", "COPY #scores #copy REPLACE",
        "EVAL redis.call('INCR',KEYS[1]);redis.call('DEL',KEYS[2]) 2 #scripted #b",
    ];

    /// <summary>A copy catches up only if its target writes faster than the source, and here six members share the processors with both.</summary>
    private static readonly TimeSpan RoundInterval = TimeSpan.FromMilliseconds(40);

    private readonly PeriodicTimer[] _timers;
    private long _rounds;

    public CopySourceWriteLoad(IReadOnlyList<int> ports, bool crossesSlots = false)
    {
        _timers = [.. ports.Select(_ => new PeriodicTimer(RoundInterval))];
        for (var index = 0; index < ports.Count; index++)
        {
            _ = WriteAsync(ports[index], _timers[index], new Random(index), crossesSlots);
        }
    }

    public Task MoreWritesAsync()
    {
        var goal = Interlocked.Read(ref _rounds) + 100;
        return Eventually.TrueAsync("more writes", () => Task.FromResult(Interlocked.Read(ref _rounds) >= goal));
    }

    public void Dispose() => Array.ForEach(_timers, timer => timer.Dispose());

    private async Task WriteAsync(int port, PeriodicTimer timer, Random random, bool crossesSlots)
    {
        while (await timer.WaitForNextTickAsync())
        {
            try
            {
                using var connection = await RespConnection.OpenAsync(port);
                while (await timer.WaitForNextTickAsync())
                {
                    var (group, number) = (crossesSlots ? $"{random.Next(30)}:" : $"{{{random.Next(30)}}}", $"{random.Next(1000)}");
                    foreach (var write in Writes)
                    {
                        await connection.SendAsync(
                            write.Replace("#", group, StringComparison.Ordinal).Replace("%", number, StringComparison.Ordinal).Split(' '));
                    }

                    var isAccepted = !(await connection.ReceiveAsync()).IsError;
                    for (var left = Writes.Length - 1; left > 0; left--)
                    {
                        await connection.ReceiveAsync();
                    }

                    Interlocked.Add(ref _rounds, isAccepted ? 1 : 0);
                }
            }
            catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or TimeoutException)
            {
                // Ignore the connection error: the test has killed, promoted or paused the node.
            }
        }
    }
}
