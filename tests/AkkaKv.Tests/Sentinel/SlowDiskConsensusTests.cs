using AkkaKv.Cluster.Consensus;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Sentinel;

public sealed class SlowDiskConsensusTests
{
    private const long PatienceMs = 30_000;
    private const long TickMs = 5;

    [Theory]
    [InlineData(3, 100)]
    [InlineData(5, 80)]
    public void Sentinels_with_slow_disks_stop_overtaking_each_other(int count, long fsyncMs)
    {
        var times = Enumerable.Range(0, 20).Select(seed => TimeToAgree(count, fsyncMs, new Random(seed))).ToList();
        Assert.True(times.Max() < PatienceMs, string.Join(' ', times));
    }

    /// <summary>
    /// Simulates how long the sentinels take to agree on a slot map. Messages have no latency, but each is sent only after its sender's earlier disk writes
    /// have finished.
    /// </summary>
    private static long TimeToAgree(int count, long fsyncMs, Random random)
    {
        string[] names = [.. Enumerable.Range(0, count).Select(i => $"s{i}")];
        var sentinels = Array.ConvertAll(names, name => new SlotMapConsensus(
            name, DeclaredVoters.Of(names), new ConsensusState<SlotMap>(Ballot.None, Ballot.None, null), ["a"], 0, (ulong)random.NextInt64()));
        var effects = Array.ConvertAll(names, _ => new List<ConsensusEffect<SlotMap>>());
        var busyUntil = new long[count];
        long now = 0;
        for (; now < PatienceMs && sentinels.Any(sentinel => sentinel.Chosen is null); now += TickMs)
        {
            for (var i = 0; i < count; i++)
            {
                sentinels[i].Step(now, null, effects[i]);
                for (; now >= busyUntil[i] && effects[i].Count > 0; effects[i].RemoveAt(0))
                {
                    Perform(i, effects[i][0]);
                }
            }
        }

        return now;

        void Perform(int from, ConsensusEffect<SlotMap> effect)
        {
            if (effect is PersistConsensusState<SlotMap>)
            {
                busyUntil[from] = now + fsyncMs;
            }

            if (effect is not SendConsensusMessage<SlotMap> tell)
            {
                return;
            }

            foreach (var to in Enumerable.Range(0, count).Where(to => to != from && (tell.SentinelId ?? names[to]) == names[to]))
            {
                sentinels[to].Step(now, tell.Message, effects[to]);
            }
        }
    }
}
