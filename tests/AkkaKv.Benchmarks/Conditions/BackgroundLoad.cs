using AkkaKv.Benchmarks.Load;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Clients that repeat one request until they are disposed.</summary>
internal sealed class BackgroundLoad : IDisposable
{
    private readonly Task _running;
    private volatile bool _isStopping;

    public BackgroundLoad(int port, int clients, string request)
    {
        var (generator, batch) = (new LoadGenerator(port, clients), new RequestBatch(request, pipeline: 1, keys: 1));
        generator.Run(batch, TimeSpan.Zero);
        _running = Task.Run(() =>
        {
            using (generator)
            {
                while (!_isStopping)
                {
                    generator.Run(batch, TimeSpan.FromSeconds(1));
                }
            }
        });
    }

    public void Dispose()
    {
        _isStopping = true;
        _running.GetAwaiter().GetResult();
    }
}
