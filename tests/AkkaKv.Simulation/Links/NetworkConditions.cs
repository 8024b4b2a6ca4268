namespace AkkaKv.Simulation.Links;

/// <summary>How the network treats packets that no rule blocks. TCP repairs loss, so loss shows as a spike in the delay.</summary>
/// <param name="DelayMinUs">The shortest one-way delay.</param>
/// <param name="DelayMaxUs">The longest one-way delay without a spike.</param>
/// <param name="SpikeChance">The share of packets that take longer.</param>
/// <param name="SpikeMaxUs">The longest extra delay that a latency spike adds to a packet, in microseconds.</param>
/// <param name="SplitChance">The chance that a send arrives in pieces.</param>
/// <param name="WindowBytes">How much a connection holds in each direction before its sender has to wait.</param>
internal sealed record NetworkConditions(long DelayMinUs, long DelayMaxUs, double SpikeChance, long SpikeMaxUs, double SplitChance, int WindowBytes)
{
    public static readonly NetworkConditions Calm = new(50, 300, 0, 0, 0.01, 256 * 1024);

    /// <summary>How long a byte of an actor's message occupies its connection; 0: the bandwidth has no limit.</summary>
    public long MessageByteUs { get; init; }
}
