using AkkaKv.Commands;

namespace AkkaKv.Tests.Backups.Replay;

public sealed class IndexReplayTests : BackupReplayTestBase
{
    private const string Create = "FT.CREATE i SCHEMA f TAG";

    private string Names => string.Join(' ', Target.Node.Engine.Indexes.All.Select(entry => entry.Definition.Name));

    [Fact]
    public async Task The_target_has_the_indexes_of_all_shards_and_gets_them_only_when_they_change()
    {
        Source.Do(Create);
        Source.TakeBase();
        Other.Do(Create, "FT.CREATE j SCHEMA f TAG", "FT.ALIASADD x j");
        await AdvanceBothAsync();
        Assert.Equal("i j", Names);
        Assert.NotNull(Target.Node.Engine.Indexes.Find("x"));

        Target.Calls.Clear();
        Other.Do("FT.DROPINDEX i");
        await AdvanceBothAsync();
        Assert.DoesNotContain("FT._RESTORE", Target.Calls);

        Source.Do("FT.DROPINDEX i");
        await AdvanceBothAsync();
        Assert.Equal("j", Names);

        Target.Node.Line("FT.DROPINDEX j");
        Target.Lost = SlotsOf("a");
        await AdvanceBothAsync();
        Assert.Equal("j", Names);

        Task AdvanceBothAsync() => AdvanceAsync(Source.At(SlotsOf("a")), Other.At(SlotsOf("b")));
    }

    [Fact]
    public async Task A_shard_without_slots_does_not_bring_a_dropped_index_back()
    {
        Other.Do(Create);
        await AdvanceAsync(Source.At(), Other.At(SlotsOf()));
        Assert.Equal("", Names);
    }

    [Theory]
    [InlineData("i", "FLUSHALL", Create)]
    [InlineData("i", "SELECT 1", "FLUSHDB")]
    [InlineData("", "FLUSHDB")]
    public async Task The_target_has_the_indexes_of_the_source_after_a_flush(string expected, params string[] lines)
    {
        Source.Do(Create);
        await AdvanceAsync(Source.At());
        Source.Do(lines);
        await AdvanceAsync(Source.At());
        Assert.Equal(expected, Names);
    }

    [Fact]
    public async Task An_index_that_is_dropped_with_its_documents_takes_them_with_it()
    {
        Source.Do(Create, "HSET h f 1", "SET s 1");
        await AdvanceAsync(Source.At());
        Source.Do("FT.DROPINDEX i DD");
        await AdvanceAsync(Source.At());
        Assert.Equal(("", "s=1"), (Names, Strings));
    }

    [Fact]
    public async Task Supported_indexes_in_a_Redis_8_stream_are_replayed()
    {
        Source.Append("_FT._CREATEIFNX i SKIPINITIALSCAN SCHEMA f TAG", "_FT._CREATEIFNX tamil LANGUAGE tamil SCHEMA name TEXT",
            "_FT.NEWER words a", "SET s 1");
        await AdvanceAsync(Source.At());
        Assert.Equal(("i", "s=1"), (Names, Strings));
    }
}
