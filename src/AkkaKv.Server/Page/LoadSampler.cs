using AkkaKv.Actors.Operations;

namespace AkkaKv.Server.Page;

/// <summary>Fills a <see cref="LoadHistory"/> once it is started, whether a page is open or not.</summary>
internal sealed class LoadSampler : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Lazy<Task> _sampling;

    public LoadSampler(NodeStatusQueries node)
    {
        // A request may start the sampler while the node stops, when the source no longer gives out its token.
        CancellationToken stop = _stop.Token;
        _sampling = new(() => SampleAsync(node, stop));
    }

    /// <summary>The samples so far.</summary>
    public LoadHistory History { get; } = new();

    /// <summary>Starts to take samples. Later calls do nothing.</summary>
    public void Start() => _ = _sampling.Value;

    /// <inheritdoc/>
    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    private async Task SampleAsync(NodeStatusQueries node, CancellationToken stop)
    {
        while (true)
        {
            // All processes sample at the same times, so that a sentinel asks its data nodes once for all of them. A timer may fire slightly early.
            long waitMs = LoadHistory.IntervalMs - (DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() % LoadHistory.IntervalMs);
            await Task.Delay((int)(waitMs < 1000 ? waitMs + LoadHistory.IntervalMs : waitMs), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested)
            {
                return;
            }

            try
            {
                History.Add(await node.DiagnoseAsync().ConfigureAwait(false), await node.InspectAsync().ConfigureAwait(false));
            }
            catch (Exception e) when (e is OperationCanceledException or TimeoutException)
            {
                // The node's actors are being replaced or stopped. The history has a gap here.
            }
        }
    }
}
