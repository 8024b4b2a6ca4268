using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Server.Local;

namespace AkkaKv.Proof.Soak.Watching;

/// <summary>
/// Subscribes to the events of all sentinels and writes them to a file. The important events, such as failover steps, are also added to the soak test's
/// timeline.
/// </summary>
internal sealed class SentinelEventRecorder(SoakTestCluster topology, RunClock clock, SoakEventLog timeline, string file)
{
    private const long SameUs = 3_000_000;

    private static readonly HashSet<string> Notable =
        ["+odown", "+try-failover", "+elected-leader", "+promoted-slave", "+switch-master", "-failover-abort-not-elected", "-failover-abort-no-good-slave",
            "-failover-abort-slave-timeout", "-failover-abort-master-is-back", "+failover-end-for-timeout", "+tilt", "-tilt"];

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _noted = [];
    private int _switches;

    /// <summary>The number of master changes that the sentinels have announced with +switch-master.</summary>
    public int Switches => _switches;

    /// <summary>Records the sentinels' events until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await using var log = new StreamWriter(file) { AutoFlush = true };
        await Task.WhenAll(topology.Sentinels.Select(sentinel =>
            SentinelEventSubscriber.ListenAsync(
                sentinel.Plan.Address, null, password: "", (name, payload) => Observe(log, sentinel.Name, name, payload), stop)));
    }

    private void Observe(StreamWriter log, string sentinel, string name, string payload)
    {
        lock (_gate)
        {
            long now = clock.NowUs;
            log.WriteLine($"{RunClock.Show(now)} {sentinel} {name} {payload}");
            string text = $"{name} {payload}";
            if (!Notable.Contains(name) || (_noted.TryGetValue(text, out long before) && now - before < SameUs))
            {
                return;
            }

            _noted[text] = now;
            if (name == "+switch-master")
            {
                _switches++;
            }

            timeline.Note($"`{text}` ({sentinel})");
        }
    }
}
