using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Restoring;
using AkkaKv.Backup.Staging;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Samples;

namespace AkkaKv.Tests.Backups.Replay;

/// <summary>Tests the local copy of a restore, mostly with partitions so small that they separate the keys.</summary>
public sealed class StagingTests : BackupReplayTestBase
{
    [Fact]
    [Trait("Suite", "Slow")]
    public async Task The_result_of_every_command_arrives_with_one_write_for_each_key()
    {
        foreach (var sample in BasicTypeCommandSamples.All.Concat(StreamCommandSamples.All).Concat(ModuleCommandSamples.All))
        {
            Source.TakeBase();
            Source.Do(["FLUSHALL", .. sample.Preparation]);
            Source.Call(sample.Request.Split(' '));

            await RestoreAsync(partitionBytes: 1 << 20);

            AssertTargetEqualsSource();
            Assert.Equal(KeysOf(Source.Node).Count, Target.Calls.Count(call => call != EngineRestoreTarget.EndOfBatch));
        }
    }

    [Fact]
    public async Task A_sort_finds_the_keys_that_it_does_not_name()
    {
        Source.Do("RPUSH list a b c", "MSET wa 3 wb 1 wc 2", "SORT list BY w* GET w* STORE sorted");

        await RestoreAsync(slots: SlotsOf("sorted"));

        AssertTargetEqualsSource(key => key[0] == 's');
    }

    [Fact]
    public async Task Only_the_selected_documents_of_a_multi_document_write_arrive()
    {
        Source.Do("JSON.MSET a $ [1] b $ [2] c $ [3]", "JSON.MSET b $[0] 4 c $[0] 5");

        await RestoreAsync("[ac]");

        AssertTargetEqualsSource(key => key[0] != 'b');
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_large_value_has_its_name_only_when_it_is_whole()
    {
        Source.Do("SELECT 2", "BF.RESERVE filter 0.01 2000000", "BF.ADD filter a");
        foreach (var text in Enumerable.Range(0, 3_000).Select(number => $"{number}{new string('x', 200)}"))
        {
            Source.Do($"RPUSH list {text}", $"SADD set {text}", $"ZADD sorted 1 {text}", $"HSET hash {text} 1", $"XADD stream * f {text}");
        }

        Source.Do("HSETEX hash EX 99 FIELDS 1 brief 1");
        Source.Do("EXPIRE list 99", "EXPIRE filter 99", "EXPIRE stream 99", "SET akkakv:restore-part:{1} of-the-source");
        var seen = new HashSet<string>();
        Target.BatchEnded = () => seen.UnionWith(KeysOf(Target.Node).Where(it => it.Key[0] != 'a').Select(it => it.Description));

        await RestoreAsync(partitionBytes: 1 << 20);

        AssertTargetEqualsSource(key => key[0] != 'a');
        Assert.Equal(6, seen.Count);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("?[0-2]")]
    public async Task Any_selection_of_keys_follows_random_derivations_swaps_and_flushes(string? match)
    {
        var random = new Random(7);
        for (var step = 1; step <= 400; step++)
        {
            var (a, b, c, database) = (Pick(), Pick(), Pick(), random.Next(3));
            string[] lines =
            [
                $"SADD {a} {step} m", $"SADD {a} {step}", $"RENAME {a} {b}", $"SUNIONSTORE {a} {b} {c}", $"SMOVE {a} {b} m", $"MOVE {a} {database}",
                $"COPY {a} {b} DB {database} REPLACE", $"DEL {a} {b}", $"MSETNX {a} {step} {b} {step}", $"SELECT {database}",
                step % 5 == 0 ? "FLUSHDB" : $"SWAPDB {database} {random.Next(3)}",
            ];
            Source.Call(lines[random.Next(lines.Length)].Split(' '));
            if (step % 70 == 0)
            {
                Source.TakeBase();
            }

            if (step % 8 == 0)
            {
                var slots = SlotSet.All.Except(SlotsOf(a));
                await RestoreAsync(match, slots, partitionBytes: 600);
                AssertTargetEqualsSource(key => slots.Has(KeySlot.Of(key)) && (match is null || key[1] <= '2'));
            }
        }

        string Pick() => $"k{random.Next(8)}";
    }

    [Theory]
    [InlineData("GRAPH.QUERY g q", "GRAPH.QUERY")]
    [InlineData("EVAL return 1 a", "EVAL")]
    [InlineData("MOVE a 16", "database 16")]
    [InlineData("RESTORE b 0 nonsense", "cannot read")]
    [InlineData("LPUSH a 1", "LPUSH")]
    [InlineData("REPLCONF capa record:x\u0001", "only a later release knows")]
    [InlineData("MULTI", "ends inside")]
    [InlineData("SWAPDB 0 1", "does not list")]
    public async Task What_cannot_be_replayed_is_named_with_its_chain(string line, string reason)
    {
        Source.Append("SET a 1", line);

        Assert.Matches($"chain-0.rdb.*{reason}", (await Assert.ThrowsAsync<BackupException>(() => RestoreAsync())).Message);
    }

    private Task<bool> RestoreAsync(string? match = null, SlotSet? slots = null, long partitionBytes = 60) => Loop.RunAsync(async () =>
    {
        var options = new RestoreOptions { Match = match is null ? null : Encoding.ASCII.GetBytes(match), Slots = slots ?? SlotSet.All };
        using var keys = new StagedKeys(Loop, new StagingOptions(Path.GetTempPath(), 16, options.Slots, 0) { PartitionBytes = partitionBytes });
        await new ArchiveRestoreSource(Loop, Archive, new RestorePoint(0, [Source.At()], true, []), options, new JobProgress()).StageAsync(keys, default);
        Target.Node.Do("FLUSHALL");
        Target.Calls.Clear();
        await keys.WriteAsync(Target, SlotSet.All, new JobProgress(), default);
        return true;
    });
}
