using AkkaKv.Platform;

namespace AkkaKv.Tests.Node;

public sealed class SharedMaxMemoryTests
{
    private const long Limit = 1_000;

    private readonly SharedMaxMemory _machine = new();

    [Fact]
    public void A_copy_that_has_its_machine_to_itself_has_no_allowance() => Assert.Null(Report(0, keys: 900));

    [Fact]
    public void Each_copy_may_take_what_the_others_leave()
    {
        Report(0, keys: 600, overhead: 50);

        Assert.Equal(new MemoryAllowance(LimitBytes: 300, ShareBytes: 200), Report(1, keys: 100, overhead: 50));
        Assert.Equal(new MemoryAllowance(LimitBytes: 800, ShareBytes: 700), Report(0, keys: 600, overhead: 50));
    }

    [Fact]
    public void A_further_copy_does_not_lower_a_limit_below_what_a_full_shard_holds()
    {
        Report(1, keys: 0);

        Assert.Equal(Limit, Report(0, keys: Limit)!.Value.LimitBytes);
    }

    [Fact]
    public void Copies_of_an_overfull_machine_give_way_in_proportion()
    {
        Report(0, keys: 1_500);

        Assert.Equal(250, Report(1, keys: 500)!.Value.LimitBytes);
        Assert.Equal(750, Report(0, keys: 1_500)!.Value.LimitBytes);
    }

    [Fact]
    public void Keys_that_move_within_a_machine_count_once_even_if_the_target_reports_first()
    {
        Report(0, keys: 900);
        Report(1, keys: 100);

        Assert.InRange(_machine.Report(1, new CopyMemoryUse("shard1", 200, 0, TakesSlotsOf: "shard0"), Limit)!.Value.LimitBytes, 200, 250);
        Assert.Equal(900, _machine.Report(0, new CopyMemoryUse("shard0", 900, 0, GivesSlots: true), Limit)!.Value.LimitBytes);

        // The move has ended, and the source still has the keys.
        Assert.InRange(Report(1, keys: 200)!.Value.LimitBytes, 200, 250);
        Report(0, keys: 800);
        Assert.Equal(200, Report(1, keys: 200)!.Value.LimitBytes);
    }

    [Fact]
    public void Moved_keys_count_once_when_a_move_back_begins_before_their_removal()
    {
        Report(0, keys: 900);
        Report(1, keys: 0);
        _machine.Report(1, new CopyMemoryUse("shard1", 200, 0, TakesSlotsOf: "shard0"), Limit);
        _machine.Report(0, new CopyMemoryUse("shard0", 900, 0, GivesSlots: true), Limit);

        _machine.Report(0, new CopyMemoryUse("shard0", 900, 0, GivesSlots: true, TakesSlotsOf: "shard1"), Limit);
        _machine.Report(0, new CopyMemoryUse("shard0", 700, 0, TakesSlotsOf: "shard1"), Limit);

        Assert.Equal(300, _machine.Report(1, new CopyMemoryUse("shard1", 200, 0, GivesSlots: true), Limit)!.Value.LimitBytes);
    }

    [Fact]
    public void A_master_keeps_to_its_smallest_replica_while_that_reports()
    {
        _machine.RecordReplica(master: 1, "small", new MemoryAllowance(100, 50), now: 0);
        _machine.RecordReplica(master: 1, "large", new MemoryAllowance(300, 200), now: 2_000);

        Assert.Null(_machine.FindSmallestReplica(master: 0, now: 2_000));
        Assert.Equal(new MemoryAllowance(100, 50), _machine.FindSmallestReplica(master: 1, now: 2_000));
        Assert.Equal(new MemoryAllowance(300, 200), _machine.FindSmallestReplica(master: 1, now: 4_000));
    }

    private MemoryAllowance? Report(int copy, long keys, long overhead = 0) => _machine.Report(copy, new CopyMemoryUse($"shard{copy}", keys, overhead), Limit);
}
