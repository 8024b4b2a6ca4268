using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Targets;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Samples;

namespace AkkaKv.Tests.Backups.Replay;

public sealed class ReplayerTests : BackupReplayTestBase
{
    [Fact]
    [Trait("Suite", "Slow")]
    public async Task The_result_of_every_command_arrives_by_log_and_by_base()
    {
        foreach (var sample in BasicTypeCommandSamples.All.Concat(StreamCommandSamples.All).Concat(ModuleCommandSamples.All))
        {
            Source.Do(["FLUSHALL", .. sample.Preparation]);
            Source.Call(sample.Request.Split(' '));
            await AdvanceAsync(Source.At());
            AssertTargetEqualsSource();

            Source.TakeBase(continues: false);
            await AdvanceAsync(Source.At());
            AssertTargetEqualsSource();
        }
    }

    [Fact]
    public void A_write_to_several_documents_becomes_one_for_each_slot()
    {
        var batch = new CommandBatch(KeyPlacement.None);
        batch.Add(0, [.. "JSON.MSET a $ 1 b $ 2 {a}2 $ 3 a $ 4".Split(' ').Select(Encoding.ASCII.GetBytes)]);
        Assert.Equal(
            ["JSON.MSET a $ 1 {a}2 $ 3 a $ 4", "JSON.MSET b $ 2"],
            Enumerable.Range(0, batch.Count)
                .Select(index => string.Join(' ', Encoding.ASCII.GetString(batch.BytesOf(index)).Split("\r\n")[1..^1].Chunk(2).Select(word => word[1]))));
    }

    [Fact]
    public async Task Large_values_arrive_in_parts_with_expiries_and_pending_entries()
    {
        Source.Do("SELECT 3");
        foreach (var i in Enumerable.Range(1, 2_000))
        {
            var text = $"{i}".PadRight(200, 'x');
            Source.Do($"RPUSH l {text}", $"SADD s {text}", $"HSET h f{i} {text}", $"ZADD z {i} {text}", $"XADD x {i} f {text.PadRight(4_500, 'x')}");
        }

        Source.Do("EXPIRE l 5", "HEXPIRE h 5 FIELDS 1 f7", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c COUNT 3 STREAMS x >", "XDEL x 2", "COPY l l DB 4");
        Source.TakeBase();
        Target.Node.NowMs += 60_000;

        await AdvanceAsync(Source.At());

        AssertTargetEqualsSource();
        Assert.InRange(Target.LargestCommandBytes, 1, 100_000);
        Target.Node.Line("SELECT 3");
        Assert.All(["XPENDING x g", "XINFO GROUPS x"], (string line) => Assert.Equal(Source.Node.Line(line), Target.Node.Line(line)));
    }

    [Theory]
    [Trait("Suite", "Long")]
    [InlineData("RPUSH")]
    [InlineData("HSET")]
    public async Task A_value_of_a_few_huge_elements_arrives_in_parts(string command)
    {
        var element = new string('v', 10 << 20);
        for (var i = 0; i < 7; i++)
        {
            Source.Node.Do(command, "huge", $"{i}", element);
        }

        Source.TakeBase();

        await AdvanceAsync(Source.At());

        AssertTargetEqualsSource();
        Assert.InRange(Target.LargestCommandBytes, 1, 11 << 20);
    }

    [Fact]
    public async Task The_log_extends_keys_and_fields_whose_expiry_in_the_base_has_passed()
    {
        Source.Do("SET a 1 EX 1", "RPUSH l x", "EXPIRE l 1", "HSET h f 1", "HEXPIRE h 1 FIELDS 1 f");
        Source.TakeBase();
        Source.Do("INCR a", "PERSIST a", "EXPIRE l 1000", "HPERSIST h FIELDS 1 f");
        Target.Node.NowMs += 60_000;

        await AdvanceAsync(Source.At());

        AssertTargetEqualsSource();
    }

    [Fact]
    public async Task The_selected_database_is_kept_after_a_base_and_after_a_restart()
    {
        Source.Do("SELECT 2", "INCR a");
        Source.TakeBase();
        Source.Do("INCR a", "SELECT 5", "INCR a");
        await AdvanceAsync(Source.At());

        Replayer = CreateReplayer();
        Source.Do("INCR a");
        await AdvanceAsync(Source.At());

        AssertTargetEqualsSource();
        Assert.Empty(Target.Cleared);
    }

    [Fact]
    public async Task No_batch_ends_inside_a_transaction()
    {
        Source.Do("MULTI", "INCR a", $"APPEND b {new string('v', 5_000)}", "DECR c", "EXEC");

        await AdvanceAsync(Source.At());

        Assert.Contains($"INCR APPEND DECR {EngineRestoreTarget.EndOfBatch}", string.Join(' ', Target.Calls));
    }

    [Fact]
    public async Task Chains_that_replace_each_other_continue_without_reading_a_base()
    {
        var first = Source.At().ChainId;
        Source.TakeBase();
        Source.Do("INCR a");
        await AdvanceAsync(Source.At() with { ChainId = first });

        Source.Do("INCR a");
        Source.TakeBase();
        Source.Do("INCR a");
        await AdvanceAsync(Source.At());

        Assert.Equal(("a=3", 1), (Strings, Archive.BaseReads));
    }

    [Fact]
    public async Task A_moved_slot_is_rebuilt_from_its_new_owner_and_a_flush_clears_only_its_own_shard()
    {
        Source.Do("MSET a 1 b 1 {b}gone 1");
        Other.Do("SET c 1", "SET b importing");
        await AdvanceAsync(Source.At(SlotsOf("a", "b")), Other.At(SlotsOf("c")));
        Assert.Equal("a=1 b=1 c=1 {b}gone=1", Strings);

        Other.Do("MSET b 2 a stray");
        Source.Do("UNLINK b {b}gone", "FLUSHALL");
        await AdvanceAsync(Source.At(SlotsOf("a")), Other.At(SlotsOf("b", "c")));

        Assert.Equal("b=2 c=1", Strings);
    }

    [Fact]
    public async Task A_migrated_payload_needs_no_checksum()
    {
        Other.Do("SET f x");
        Source.Append($"RESTORE f 0 {Encoding.Latin1.GetString([.. Other.Call("DUMP", "f").Bytes[..^8], .. new byte[8]])}");

        await AdvanceAsync(Source.At(SlotSet.All));

        Assert.Equal("f=x", Strings);
    }

    [Fact]
    public async Task Commands_of_slot_migrations_are_translated_and_those_without_data_are_skipped()
    {
        Source.Append("MSETEX 5 a 1 b 1 c 1 d 1 e 1 KEEPTTL", "PING", "REPLCONF GETACK *", "PUBLISH a m", "SPUBLISH a m", "CONFIG SET maxmemory 1",
            "ACL DELUSER u", "SCRIPT FLUSH");
        Source.Append("CLUSTER SYNCSLOTS FINISH", "CLUSTER SETSLOT 1 STABLE", $"CLUSTER FLUSHSLOT {SlotsOf("a")} ASYNC",
            $"TRIMSLOTS RANGES 1 {SlotsOf("b")} {SlotsOf("b")}");
        Source.Append("INCRBY b 5", $"SFLUSH {SlotsOf("c")} {SlotsOf("c")} SYNC");
        Other.Do("SET f 7");
        Source.Call("RESTORE-ASKING", "f", "0", Encoding.Latin1.GetString(Other.Call("DUMP", "f").Bytes));

        await AdvanceAsync(Source.At(SlotSet.All.Except(SlotsOf("e"))));

        Assert.Equal("b=5 d=1 f=7", Strings);
        Assert.Equal([SlotsOf("a", "b"), SlotsOf("c")], Target.Cleared);
        Assert.Contains("RESTORE", Target.Calls);
    }

    [Fact]
    public async Task The_target_has_the_libraries_of_all_shards_and_gets_them_only_when_they_change()
    {
        Load(Source, "both");
        Source.TakeBase();
        Load(Other, "both");
        Load(Other, "one");
        var dump = Encoding.Latin1.GetString(Other.Call("FUNCTION", "DUMP").Bytes);
        Assert.Equal(2, await CountLibrariesAsync());

        Target.Calls.Clear();
        Other.Do("FUNCTION FLUSH");
        Other.Call("FUNCTION", "RESTORE", dump);
        Other.Do("FUNCTION DELETE both");
        Assert.Equal(2, await CountLibrariesAsync());
        Assert.DoesNotContain("FUNCTION", Target.Calls);

        Source.Do("FUNCTION DELETE both");
        Assert.Equal(1, await CountLibrariesAsync());

        Target.Node.Line("FUNCTION FLUSH");
        Target.Lost = SlotsOf("a");
        Assert.Equal(1, await CountLibrariesAsync());

        static void Load(BackedUpShardFixture shard, string name) =>
            shard.Call("FUNCTION", "LOAD", $"#!lua name={name}\nredis.register_function('{name}', function() end)");

        async Task<int> CountLibrariesAsync()
        {
            await AdvanceAsync(Source.At(SlotsOf("a")), Other.At(SlotsOf("b")));
            return Target.Node.Engine.Definitions.GetFunctionLibraries().Count();
        }
    }

    [Fact]
    public async Task Any_selection_of_slots_follows_random_derivations_swaps_flushes_and_losses()
    {
        var random = new Random(7);
        string[] keys = [.. Enumerable.Range(0, 8).Select(i => $"k{i}")];
        var slots = SlotSet.All;
        for (var step = 1; step <= 2_000; step++)
        {
            var (a, b, c, database) = (Pick(), Pick(), Pick(), random.Next(3));
            string[] lines =
            [
                $"SADD {a} {step} m", $"SADD {a} {step}", $"RENAME {a} {b}", $"SUNIONSTORE {a} {b} {c}", $"SMOVE {a} {b} m",
                $"COPY {a} {b} DB {database} REPLACE", $"MOVE {a} {database}",
                $"DEL {a} {b}", $"MSETNX {a} {step} {b} {step}", $"SELECT {database}", step % 5 == 0 ? "FLUSHDB" : $"SWAPDB {database} {random.Next(3)}",
            ];
            Source.Call(lines[random.Next(lines.Length)].Split(' '));
            if (step % 70 == 0)
            {
                Source.TakeBase();
            }

            if (step % 8 != 0)
            {
                continue;
            }

            if (step % 5 == 0)
            {
                slots = SlotSet.All.Except(SlotsOf(a, b, c));
            }

            if (step % 3 == 0)
            {
                Target.Lost = SlotsOf(a);
            }

            await AdvanceAsync(Source.At(slots));

            AssertTargetEqualsSource(key => slots.Has(KeySlot.Of(key)));
        }

        string Pick() => keys[random.Next(keys.Length)];
    }
}
