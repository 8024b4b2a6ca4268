using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>
/// A client that appends increasing numbers, one at a time, to lists in many slots, and records when each was acknowledged. It never retries a request.
/// </summary>
internal sealed class AppendingClient : IDisposable
{
    private const int ListCount = 32;

    private readonly List<(int Number, DateTimeOffset Time)> _acknowledged = [];
    private readonly string _name;
    private readonly Task _running;
    private volatile int _successesInARow;
    private volatile bool _isStopping;

    public AppendingClient(int routerPort, string name)
    {
        _name = name;
        _running = AppendAsync(routerPort);
    }

    /// <summary>Waits until the client's appends to all its lists succeed.</summary>
    public Task ProgressAsync()
    {
        _successesInARow = 0;
        return Eventually.TrueAsync(
            $"appends of {_name}", () => Task.FromResult(_successesInARow > 2 * ListCount || _running.IsCompleted), TimeSpan.FromSeconds(60));
    }

    public Task StopAsync()
    {
        _isStopping = true;
        return _running;
    }

    /// <summary>
    /// Asserts that the restored cluster has each number at most once and in order, and has all numbers acknowledged before <paramref name="time"/>.
    /// </summary>
    public async Task AssertRestoredAsync(int routerPort, DateTimeOffset time, bool isOrdered)
    {
        var restored = new HashSet<int>();
        for (var list = 0; list < ListCount; list++)
        {
            var numbers =
                (await RespConnection.OnceAsync(routerPort, "LRANGE", ListOf(list), "0", "-1")).Items.Select(item => int.Parse(item.Text, null)).ToList();
            Assert.NotEmpty(numbers);
            Assert.Equal(numbers.Distinct().Order(), numbers);
            restored.UnionWith(numbers);
        }

        var last = restored.Max();
        Assert.Empty(_acknowledged.Where(write => write.Time < time || (isOrdered && write.Number < last)).Select(write => write.Number).Except(restored));
    }

    public void Dispose() => _isStopping = true;

    private string ListOf(int number) => $"{_name}:{number % ListCount}";

    private async Task AppendAsync(int routerPort)
    {
        using var connection = await RespConnection.OpenAsync(routerPort);
        for (var number = 0; !_isStopping; number++)
        {
            var isAcknowledged = (await connection.CallAsync("RPUSH", ListOf(number), $"{number}")).Kind == RespKind.Integer;
            _successesInARow = isAcknowledged ? _successesInARow + 1 : 0;
            if (isAcknowledged)
            {
                _acknowledged.Add((number, DateTimeOffset.UtcNow));
            }
        }
    }
}
