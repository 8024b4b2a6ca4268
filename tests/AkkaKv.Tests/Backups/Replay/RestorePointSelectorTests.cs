using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Restoring;

namespace AkkaKv.Tests.Backups.Replay;

public sealed class RestorePointSelectorTests : BackupReplayTestBase
{
    [Theory]
    [InlineData(null, 9_000, "^$")]
    [InlineData(1_000L, 1_000, "^$")]
    [InlineData(1_050L, 1_200, "^$")]
    [InlineData(1_250L, 1_300, "^$")]
    [InlineData(3_001L, 3_000, "no point between")]
    [InlineData(9_001L, 9_000, "ends at")]
    public async Task The_next_point_is_taken_if_it_is_near_and_an_ordered_one_is_preferred(long? atMs, long expectedMs, string warning)
    {
        foreach (var timeMs in (long[])[1_000, 1_100, 1_200, 1_300, 3_000, 9_000])
        {
            Archive.Points.Add(new RestorePoint(timeMs, [Source.At()], IsOrdered: timeMs % 200 == 0, []));
        }

        var choice = new RestorePointSelector(Archive, atMs);

        Assert.Equal(expectedMs, (await choice.ChooseAsync(default)).TimeMs);
        Assert.Matches(warning, string.Concat(choice.Warnings));
    }

    [Fact]
    public async Task A_time_before_the_first_point_is_refused_with_the_range()
    {
        AddPoint(1_000, Source.At());
        AddPoint(2_000, Source.At());

        var failure = await Assert.ThrowsAsync<BackupException>(() => RestoreAsync(999));

        Assert.Contains("from 1970-01-01T00:00:01.000Z to 1970-01-01T00:00:02.000Z", failure.Message);
    }

    [Fact]
    public async Task The_newest_point_warns_of_a_flush_that_it_includes()
    {
        AddPoint(1_000, Source.At());
        Source.Node.NowMs = 1_050;
        Source.Do("SET before 1", "FLUSHALL");
        AddPoint(1_100, Source.At());
        var choice = new RestorePointSelector(Archive, atMs: null);

        await choice.ChooseAsync(default);

        Assert.Contains("includes a FLUSHALL at 1970-01-01T00:00:01.050Z", Assert.Single(choice.Warnings));
    }

    [Theory]
    [InlineData(1_100, false)]
    [InlineData(1_100, true)]
    [InlineData(1_049, false)]
    public async Task The_time_of_a_flush_restores_everything_up_to_it(long nextPointMs, bool hasNewBase)
    {
        AddPoint(1_000, Source.At());
        Source.Node.NowMs = 1_050;
        Source.Do("SET before 1", "FLUSHALL", "SET after 1");
        if (hasNewBase)
        {
            Source.TakeBase();
        }

        AddPoint(nextPointMs, Source.At());

        Assert.True((await RestoreAsync(1_050)).EndsBeforeFlush);
        Assert.Equal("before=1", Strings);
        Assert.False((await RestoreAsync(1_051)).EndsBeforeFlush);
        Assert.Equal("after=1", Strings);
    }

    [Fact]
    public async Task A_flush_in_a_gap_is_restored_up_to_its_time()
    {
        AddPoint(1_000, Source.At());
        Source.Node.NowMs = 5_000;
        Source.Do("SET before 1", "FLUSHALL");
        AddPoint(20_000, Source.At());

        Assert.True((await RestoreAsync(4_000)).EndsBeforeFlush);
        Assert.Equal("before=1", Strings);
    }

    [Fact]
    public async Task A_later_single_backup_is_not_used_however_near_it_is()
    {
        Source.Do("SET a good");
        AddPoint(1_000, Source.At());
        Source.Do("SET a bad");
        Source.TakeBase(continues: false);
        AddPoint(1_500, Source.At());

        await RestoreAsync(1_400);
        Assert.Equal("a=good", Strings);
    }

    [Fact]
    public async Task A_slot_that_moves_around_a_flush_is_taken_from_the_point_before()
    {
        Source.Do("MSET a 1 b 1");
        AddPoint(1_000, Source.At(SlotsOf("a", "b")), Other.At(SlotsOf("c")));
        Source.Node.NowMs = 1_050;
        Source.Do("INCR a", "FLUSHALL");
        Other.Do("SET c 1");
        AddPoint(1_100, Source.At(SlotsOf("a")), Other.At(SlotsOf("b", "c")));

        var choice = await RestoreAsync(1_050);

        Assert.Equal("a=2 b=1 c=1", Strings);
        Assert.Contains($"slots {SlotsOf("b")} were moving", Assert.Single(choice.Warnings));
    }

    [Fact]
    public async Task A_base_from_a_full_resync_after_the_flush_is_not_used()
    {
        Source.Do("SET a 1");
        AddPoint(1_000, Source.At());
        Source.Node.NowMs = 1_050;
        Source.Do("FLUSHALL");
        Source.TakeBase(continues: false);
        AddPoint(1_500, Source.At());

        Assert.Single((await RestoreAsync(1_050)).Warnings);
        Assert.Equal("a=1", Strings);
    }

    private void AddPoint(long timeMs, params ShardRestorePosition[] shards) => Archive.Points.Add(new RestorePoint(timeMs, shards, IsOrdered: true, []));

    private async Task<RestorePointSelector> RestoreAsync(long atMs)
    {
        var choice = new RestorePointSelector(Archive, atMs);
        await AdvanceAsync([.. (await choice.ChooseAsync(default)).Shards]);
        return choice;
    }
}
