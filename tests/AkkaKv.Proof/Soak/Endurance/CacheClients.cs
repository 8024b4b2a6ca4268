using System.Collections.Concurrent;
using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Proof.Checkers;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>
/// A cache of pages that is far larger than <c>maxmemory</c>. Some of its clients keep their connections, and others connect for one page, as PHP does.
/// </summary>
/// <remarks>The load balancer notes error replies and disconnects, so these clients report only wrong pages and missing replies.</remarks>
internal sealed class CacheClients(int port, string[] login, ConcurrentQueue<ConsistencyViolation> violations)
{
    public const int Database = 1;
    public const int MaxMemoryBytes = 48 << 20;

    /// <summary>A quarter of the pages expire within this time. The others are evicted long before their hour is over.</summary>
    public static readonly TimeSpan ShortExpiryMax = TimeSpan.FromSeconds(10);

    private const int LongExpirySeconds = 3_600;
    private const int PageBytes = 12_000;
    private const int Pages = 10 * MaxMemoryBytes / PageBytes;
    private const int LastingClients = 4;
    private const int PassingClients = 4;

    private static readonly TimeSpan LastingPace = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan PassingPace = TimeSpan.FromMilliseconds(1_000);

    /// <summary>Each page is another part of this text, which a snapshot cannot compress.</summary>
    private readonly string _text = new(new Random(0).GetItems<char>("abcdefghijklmnopqrstuvwxyz0123456789", Pages + PageBytes));

    private int _reads;
    private int _hits;
    private int _connections;

    /// <summary>Fills the memory, so that it is as full at the first measurement as at the last.</summary>
    public async Task FillAsync(int members)
    {
        using RespConnection connection = await ConnectAsync();

        // Each key is on three members, and the replication backlog takes a third of their memory.
        foreach (int[] pages in Enumerable.Range(0, members * (MaxMemoryBytes / 4 / PageBytes)).Chunk(20))
        {
            foreach (int page in pages)
            {
                await connection.SendAsync(WriteOf(page, LongExpirySeconds));
            }

            foreach (int _ in pages)
            {
                await connection.ReceiveAsync();
            }
        }
    }

    /// <summary>Runs the clients until cancelled.</summary>
    public Task RunAsync(int seed, CancellationToken stop) => Task.WhenAll(
        Enumerable.Range(0, LastingClients + PassingClients).Select(index => RunClientAsync(index < LastingClients, new Random(seed + index), stop)));

    public override string ToString() => $"{_reads} reads with {_hits} hits, on {_connections} connections";

    private async Task RunClientAsync(bool isLasting, Random random, CancellationToken stop)
    {
        using var pace = new PeriodicTimer(isLasting ? LastingPace : PassingPace);
        while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            try
            {
                using RespConnection connection = await ConnectAsync();
                await FetchAsync(connection, random);
                while (isLasting && !stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
                {
                    await FetchAsync(connection, random);
                }

                // Not every client leaves in good order.
                if (!isLasting && random.Next(3) == 0)
                {
                    await connection.SendAsync(random.Next(2) == 0 ? ["SUBSCRIBE", $"news:{random.Next()}"] : ["BLPOP", $"mail:{random.Next()}", "0"]);
                }
            }
            catch (Exception e) when (e is IOException or SocketException)
            {
                // The client connects again.
            }
            catch (Exception e) when (e is OperationCanceledException or TimeoutException)
            {
                violations.Enqueue(new ConsistencyViolation("requests are answered", "cache", $"a client gave up waiting at {DateTime.Now:HH:mm:ss}"));
            }
        }
    }

    private async Task<RespConnection> ConnectAsync()
    {
        RespConnection connection = await RespConnection.OpenAsync(port);
        try
        {
            await connection.CallAsync(login);
            await connection.CallAsync("SELECT", $"{Database}");
            Interlocked.Increment(ref _connections);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private async Task FetchAsync(RespConnection connection, Random random)
    {
        int page = random.Next(Pages);
        RespValue reply = await connection.CallAsync("GET", $"page:{page}");
        Interlocked.Increment(ref _reads);
        if (reply.IsNull)
        {
            await connection.CallAsync(WriteOf(page, random.Next(4) == 0 ? random.Next(1, (int)ShortExpiryMax.TotalSeconds) : LongExpirySeconds));
        }
        else if (reply.Text == _text.Substring(page, PageBytes))
        {
            Interlocked.Increment(ref _hits);
        }
        else if (!reply.IsError)
        {
            violations.Enqueue(new ConsistencyViolation("a page is read as it was written", $"page:{page}", $"at {DateTime.Now:HH:mm:ss}"));
        }
    }

    private string[] WriteOf(int page, int seconds) => ["SET", $"page:{page}", _text.Substring(page, PageBytes), "EX", $"{seconds}"];
}
