using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>Adds jobs to a list and takes them from it through one long-lived StackExchange.Redis multiplexer, as a service would.</summary>
public sealed class StackExchangeJobQueueClient : IAsyncDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly HashSet<long> _added = [];
    private readonly List<long> _done = [];
    private readonly List<string> _errors = [];
    private readonly IDatabase _database;
    private readonly ConnectionMultiplexer _multiplexer;
    private readonly string _queue;
    private readonly Task _working;
    private long _last;

    private StackExchangeJobQueueClient(ConnectionMultiplexer multiplexer, string way)
    {
        (_multiplexer, _database, _queue) = (multiplexer, multiplexer.GetDatabase(), $"work-stackexchange-{way}");
        _working = WorkAsync();
    }

    /// <summary>Connects StackExchange.Redis to the cluster, either through the router or by asking the sentinels for the master.</summary>
    public static async Task<StackExchangeJobQueueClient> StartAsync(string way, IEnumerable<int> ports)
    {
        string addresses = string.Join(',', ports.Select(port => $"127.0.0.1:{port}"));
        string service = way == "sentinel" ? ",serviceName=mymaster" : "";
        return new StackExchangeJobQueueClient(await ConnectionMultiplexer.ConnectAsync($"{addresses}{service},abortConnect=false"), way);
    }

    /// <summary>Waits until a newly added job is done. Describes earlier jobs that are missing or were done twice; null if there are none.</summary>
    public async Task<string?> GoesOnAsync(TimeSpan patience)
    {
        long since = Interlocked.Read(ref _last);
        await Eventually.TrueAsync("a job that is done", () => Task.FromResult(HasDoneAfter(since)), patience);
        lock (_added)
        {
            long[] missing = [.. _added.Where(number => number <= since).Except(_done)];
            long[] twice = [.. _done.GroupBy(number => number).Where(group => group.Count() > 1).Select(group => group.Key)];
            return missing.Length + twice.Length == 0
                ? null
                : $"jobs {string.Join(' ', missing)} were lost, {string.Join(' ', twice)} done twice; {string.Join("; ", _errors)}";
        }
    }

    /// <summary>Forgets the jobs added so far, which a crash may have lost.</summary>
    public void Forget()
    {
        lock (_added)
        {
            _added.Clear();
            _done.Clear();
            _errors.Clear();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _working;
        await _multiplexer.DisposeAsync();
        _end.Dispose();
    }

    private bool HasDoneAfter(long job)
    {
        lock (_added)
        {
            return _done.Exists(number => number > job);
        }
    }

    private async Task WorkAsync()
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!_end.IsCancellationRequested && await pace.WaitForNextTickAsync())
        {
            long number = Interlocked.Increment(ref _last);
            try
            {
                await _database.ListRightPushAsync(_queue, number);
                lock (_added)
                {
                    _added.Add(number);
                }

                RedisValue taken = await _database.ListLeftPopAsync(_queue);
                lock (_added)
                {
                    if (!taken.IsNull)
                    {
                        _done.Add(long.Parse(taken.ToString(), CultureInfo.InvariantCulture));
                    }
                }
            }
            catch (Exception e) when (e is RedisException or TimeoutException)
            {
                // Record the error. A failover is allowed to fail only the request that is in flight.
                lock (_added)
                {
                    _errors.Add($"{DateTime.UtcNow:HH:mm:ss.fff} job {number}: {e.Message}");
                }
            }
        }
    }
}
