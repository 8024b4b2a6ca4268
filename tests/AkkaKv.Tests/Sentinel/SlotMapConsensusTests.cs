using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Sentinel;

/// <summary>Tests that the sentinels agree on the slot map despite restarts and lost, duplicated or reordered messages.</summary>
public sealed class SlotMapConsensusTests
{
    [Fact]
    public void A_single_sentinel_agrees_with_itself()
    {
        var world = new ConsensusSimulation(seed: 1, sentinels: 1);
        world.Run(2_000);
        Assert.Equal(1, world.Newest!.Version);
    }

    [Fact]
    public void The_first_map_needs_all_sentinels_and_later_ones_a_majority()
    {
        var world = new ConsensusSimulation(seed: 2, sentinels: 3);
        world.Stop(2);
        world.Run(3_000);
        Assert.Null(world.Newest);
        world.Start(2);
        world.Run(3_000);
        Assert.Equal(1, world.Newest!.Version);
        world.Stop(0);
        world.Propose(1);
        world.Run(3_000);
        Assert.Equal(2, world.Newest!.Version);
    }

    [Fact]
    public void The_slot_map_survives_a_restart_of_all_sentinels()
    {
        var world = new ConsensusSimulation(seed: 3, sentinels: 3);
        world.Run(2_000);
        world.Propose(0);
        world.Run(2_000);
        for (int i = 0; i < 3; i++)
        {
            world.Stop(i);
        }

        world.Start(0);
        world.Start(1);
        world.Run(2_000);
        Assert.Equal(2, world.ChosenBy(0)!.Version);
        Assert.Equal(2, world.ChosenBy(1)!.Version);
    }

    [Fact]
    public void A_sentinel_that_has_lost_its_disk_does_not_make_the_others_forget()
    {
        var world = new ConsensusSimulation(seed: 4, sentinels: 3);
        world.Run(2_000);
        world.Stop(2);
        world.Propose(0);
        world.Run(2_000);
        world.Stop(0);
        world.LoseDisk(0);
        world.Start(0);
        world.Start(2);
        world.Stop(1);
        world.Run(3_000);

        // The first sentinel has forgotten slot map version 2, and the third has never heard of it. Although they form a majority, they must not choose a
        // different version 2.
        world.Propose(2);
        world.Run(3_000);
        Assert.Equal(2, world.Newest!.Version);
        world.Start(1);
        world.Run(12_000);
        Assert.All(Enumerable.Range(0, 3), i => Assert.Equal(world.Newest!, world.ChosenBy(i)));
    }

    /// <summary>
    /// Tests that, under random faults, the sentinels never agree on two different slot maps with the same version, and that they all eventually learn the
    /// newest map.
    /// </summary>
    [Fact]
    public void Sentinels_agree_on_one_map_for_each_version_under_random_faults()
    {
        for (int seed = 100; seed < 400; seed++)
        {
            var random = new Random(seed);
            var world = new ConsensusSimulation(seed, sentinels: 1 + (2 * random.Next(1, 3))) { LossPercent = random.Next(0, 40) };
            for (int step = 0; step < 60; step++)
            {
                int one = random.Next(world.Count);
                switch (random.Next(6))
                {
                    case 0:
                        world.Stop(one);
                        break;
                    case 1 or 2:
                        world.Start(one);
                        break;
                    default:
                        world.Propose(one);
                        break;
                }

                world.Run(random.Next(1, 700));
            }

            world.LossPercent = world.CrashPercent = 0;
            for (int i = 0; i < world.Count; i++)
            {
                world.Start(i);
            }

            world.Run(15_000);
            Assert.All(Enumerable.Range(0, world.Count), i => Assert.Equal(world.Newest, world.ChosenBy(i)));
        }
    }

    [Fact]
    public void Sentinels_without_state_create_no_map_before_data_nodes_have_reported()
    {
        var world = new ConsensusSimulation(seed: 5, sentinels: 3, withWitnesses: true) { CrashPercent = 0 };
        world.Run(10_000);
        Assert.Null(world.Newest);
        Assert.Contains("too few data nodes of a, b", world.ObstacleOf(0), StringComparison.Ordinal);

        world.Testify(null, "a", 1, 2);
        world.Testify(null, "b", 4, 5);
        world.Run(2_000);
        Assert.Equal(SlotMap.Even(["a", "b"]), world.Newest);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Sentinels_that_lost_their_disks_learn_the_newest_map_from_the_data_nodes(int lost)
    {
        ConsensusSimulation world = WithThirdSentinelBehind(out SlotMap first, out SlotMap newest);
        for (int i = 0; i < 3; i++)
        {
            world.Stop(i);
            if (i < lost)
            {
                world.LoseDisk(i);
            }

            world.Start(i);
        }

        // One data node in each shard still has the old slot map, and those nodes report to the sentinels first.
        world.Testify(first, "a", 1);
        world.Testify(first, "b", 4);
        world.Run(3_000);
        Assert.All((int[])[0, 1, 2], i => Assert.Null(world.ChosenBy(i)));

        world.Testify(first, "a", 1);
        world.Testify(first, "b", 4);
        world.Testify(newest, "a", 2);
        world.Testify(newest, "b", 5);
        world.Run(3_000);
        Assert.All((int[])[0, 1, 2], i => Assert.Equal(newest, world.ChosenBy(i)));
    }

    [Fact]
    public void Sentinels_that_were_restored_from_a_backup_catch_up_with_the_data_nodes()
    {
        ConsensusSimulation world = WithThirdSentinelBehind(out _, out SlotMap restored);
        SlotMap newer = restored.With([new SlotRange(0, 99)], "b");

        world.Testify(newer, "a", 1);
        world.Run(4_000);

        Assert.Equal(newer, world.ChosenBy(0));
    }

    private static ConsensusSimulation WithThirdSentinelBehind(out SlotMap first, out SlotMap newest)
    {
        var world = new ConsensusSimulation(seed: 6, sentinels: 3, withWitnesses: true) { CrashPercent = 0 };
        world.Testify(null, "a", 1, 2);
        world.Testify(null, "b", 4, 5);
        world.Run(8_000);
        first = world.Newest!;
        world.Stop(2);
        world.Propose(0, first.With([new SlotRange(100, 199)], "b"));
        world.Run(2_000);
        newest = world.Newest!;
        Assert.Equal(2, newest.Version);
        return world;
    }

    /// <summary>The sentinels, their disks and the network between them, in virtual time.</summary>
    private sealed class ConsensusSimulation
    {
        private const int DelayMaxMs = 60;

        private readonly Random _random;
        private readonly DeclaredVoters _voters;
        private readonly SlotMapConsensus?[] _sentinels;
        private readonly ConsensusState<SlotMap>[] _disks;
        private readonly int[] _starts;
        private readonly PriorityQueue<(int To, int Start, ConsensusMessage<SlotMap> Message), long> _network = new();
        private readonly Dictionary<long, SlotMap> _chosen = [];
        private readonly bool _withWitnesses;
        private long _now = 1_000;

        public ConsensusSimulation(int seed, int sentinels, bool withWitnesses = false)
        {
            _withWitnesses = withWitnesses;
            _random = new Random(seed);
            _voters = DeclaredVoters.Of([.. Enumerable.Range(0, sentinels).Select(Name)]);
            _sentinels = new SlotMapConsensus?[sentinels];
            _starts = new int[sentinels];
            _disks = [.. Enumerable.Repeat(ConsensusState<SlotMap>.Empty, sentinels)];
            for (int i = 0; i < sentinels; i++)
            {
                Start(i);
            }
        }

        public int Count => _sentinels.Length;

        public int LossPercent { get; set; }

        /// <summary>The chance, in percent, that a process crashes in the middle of an action.</summary>
        public int CrashPercent { get; set; } = 2;

        /// <summary>The newest slot map that the sentinels have ever agreed on.</summary>
        public SlotMap? Newest => _chosen.Count == 0 ? null : _chosen[_chosen.Keys.Max()];

        public SlotMap? ChosenBy(int i) => _sentinels[i]?.Chosen;

        public void Start(int i) => _sentinels[i] ??= new SlotMapConsensus(Name(i), _voters, _disks[i], ["a", "b"], _now, (ulong)_random.NextInt64())
        {
            DataNodeReports = _withWitnesses ? new ExistingClusterDetector() : null,
        };

        public string? ObstacleOf(int i) => _sentinels[i]?.Obstacle;

        /// <summary>Makes the given data nodes of a three-node shard report their slot map to all sentinels.</summary>
        public void Testify(SlotMap? map, string shard, params int[] ports)
        {
            foreach (SlotMapConsensus sentinel in _sentinels.OfType<SlotMapConsensus>())
            {
                foreach (int port in ports)
                {
                    sentinel.DataNodeReports!.Record(
                        new ShardNode("host", port), new NodeBootstrapReport(shard, ShardSize: 3, HasQuorum: true, map?.Version ?? 0), _now);
                }

                if (map is not null)
                {
                    sentinel.DataNodeReports!.Record(map);
                }

                sentinel.OnDataNodeReportsChanged(_now);
            }
        }

        public void Propose(int i, SlotMap next)
        {
            _sentinels[i]!.Propose(next);
            Step(i, null);
        }

        public void Stop(int i)
        {
            _sentinels[i] = null;
            _starts[i]++;
        }

        public void LoseDisk(int i) => _disks[i] = ConsensusState<SlotMap>.Empty;

        /// <summary>Makes the given sentinel propose a random slot map change, so that its proposal differs from those of the other sentinels.</summary>
        public void Propose(int i)
        {
            if (_sentinels[i] is { Chosen: { } map } sentinel)
            {
                int slot = _random.Next(KeySlot.Count);
                sentinel.Propose(map.With([new SlotRange(slot, slot)], $"shard{_random.Next(1000)}"));
                Step(i, null);
            }
        }

        public void Run(long milliseconds)
        {
            long end = _now + milliseconds;
            while (true)
            {
                long next = _sentinels.Min(sentinel => sentinel?.NextDeadline ?? long.MaxValue);
                if (_network.TryPeek(out _, out long at))
                {
                    next = Math.Min(next, at);
                }

                if (next > end)
                {
                    _now = end;
                    return;
                }

                _now = Math.Max(_now, next);
                while (_network.TryPeek(out var arrived, out at) && at <= _now)
                {
                    _network.Dequeue();
                    if (_starts[arrived.To] == arrived.Start)
                    {
                        Step(arrived.To, arrived.Message);
                    }
                }

                for (int i = 0; i < Count; i++)
                {
                    if (_sentinels[i]?.NextDeadline <= _now)
                    {
                        Step(i, null);
                    }
                }
            }
        }

        private static string Name(int i) => $"sentinel{i}";

        private void Step(int i, ConsensusMessage<SlotMap>? message)
        {
            if (_sentinels[i] is not { } sentinel)
            {
                return;
            }

            var effects = new List<ConsensusEffect<SlotMap>>();
            sentinel.Step(_now, message, effects);

            int done = _random.Next(100) < CrashPercent ? _random.Next(effects.Count + 1) : effects.Count;
            foreach (ConsensusEffect<SlotMap> effect in effects.Take(done))
            {
                Perform(i, effect);
            }

            if (done < effects.Count)
            {
                Stop(i);
                Start(i);
            }
        }

        private void Perform(int i, ConsensusEffect<SlotMap> effect)
        {
            switch (effect)
            {
                case PersistConsensusState<SlotMap> remember:
                    _disks[i] = remember.Memory;
                    break;
                case ValueLearned<SlotMap> learned:
                    Assert.True(_chosen.TryAdd(learned.Value.Version, learned.Value) || _chosen[learned.Value.Version].Equals(learned.Value),
                        $"two maps of version {learned.Value.Version}");
                    break;
                case SendConsensusMessage<SlotMap> tell:
                    for (int to = 0; to < Count; to++)
                    {
                        if (to != i && (tell.SentinelId is null || tell.SentinelId == Name(to)))
                        {
                            Send(to, tell.Message);
                        }
                    }

                    break;
            }
        }

        private void Send(int to, ConsensusMessage<SlotMap> message)
        {
            for (int copies = _random.Next(100) < 5 ? 2 : 1; copies > 0; copies--)
            {
                if (_random.Next(100) >= LossPercent)
                {
                    _network.Enqueue((to, _starts[to], message), _now + _random.Next(1, DelayMaxMs));
                }
            }
        }
    }
}
