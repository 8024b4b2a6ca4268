using AkkaKv.Node.Peers;
using AkkaKv.Protocol;
using AkkaKv.Tests.Persistence.Aof;

namespace AkkaKv.Tests.Node;

public sealed class ForgottenFailoverDetectorTests
{
    private readonly ManualClockAndWorkers _clock = new();

    [Theory]
    [InlineData(1, 1_000, false)]
    [InlineData(2, 1_000, true)]
    [InlineData(3, 5_000, false)]
    public void An_older_master_is_accepted_when_a_majority_of_sentinels_keeps_reporting_it(int behind, long everyMs, bool isBelieved)
    {
        var forgotten = new ForgottenFailoverDetector(() => 3, _clock);
        long? believedAtMs = null;

        for (_clock.MonotonicMs = 0; _clock.MonotonicMs < 60_000 && believedAtMs is null; _clock.MonotonicMs += everyMs)
        {
            if (Enumerable.Range(1, behind).Any(port => forgotten.OnOlderEpoch(new HostPort("sentinel", port))))
            {
                believedAtMs = _clock.MonotonicMs;
            }
        }

        Assert.Equal(isBelieved ? 10_000 : null, believedAtMs);
    }
}
