using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Requests that ask for far more memory or work than their own size and that of their data. Queries have 16 MB here.</summary>
public sealed class SmallRequestCostTests : IDisposable
{
    private const int Megabyte = 1024 * 1024;

    private static readonly string LongWord = new('b', 4_000);

    private readonly TestNode _node = new();

    public SmallRequestCostTests() => _node.Line("CONFIG SET maxmemory 64mb");

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("HIGHLIGHT TAGS LONG LONG")]
    [InlineData("SUMMARIZE HIGHLIGHT TAGS LONG LONG")]
    public void An_excerpt_is_charged_before_it_is_built(string options)
    {
        _node.Line("FT.CREATE i SCHEMA text TEXT");
        _node.Do("HSET", "a", "text", Repeat("xy", 8_000));

        AssertRefused($"FT.SEARCH i xy {options.Replace("LONG", LongWord, StringComparison.Ordinal)}", "OOM Running queries", 4 * Megabyte);
    }

    [Theory]
    [InlineData("FT.SEARCH i * RETURN")]
    [InlineData("FT.AGGREGATE i * LOAD")]
    public void The_copies_of_one_document_are_charged_as_they_are_made(string request)
    {
        _node.Line("FT.CREATE i SCHEMA n NUMERIC");
        _node.Do("HSET", "a", "text", new string('x', Megabyte));

        AssertRefused($"{request} {Aliases(60)}", "OOM Running queries", 20 * Megabyte);
    }

    [Fact]
    public void A_field_with_many_names_is_split_into_words_once()
    {
        _node.Line("FT.CREATE i SCHEMA text TEXT");
        _node.Do("HSET", "a", "text", Repeat("xy", 8_000));

        Assert.InRange(AllocatedBy($"FT.SEARCH i xy RETURN {Aliases(50)} SUMMARIZE FRAGS 0", out RespValue reply), 0, 8 * Megabyte);
        Assert.Equal(100, reply[2].Items.Count);
    }

    [Fact]
    public void A_reply_that_repeats_long_names_is_charged()
    {
        _node.Line("FT.CREATE i SCHEMA n NUMERIC");
        Assert.All(Enumerable.Range(0, 500), key => _node.Line($"HSET {key} n 1"));
        string columns = string.Join(' ', Enumerable.Range(0, 50).Select(column => $"APPLY 1 AS {LongWord}{column}"));

        AssertRefused($"FT.AGGREGATE i * {columns}", "OOM Running queries", 48 * Megabyte);
    }

    [Theory]
    [InlineData("TS.RANGE s - + AGGREGATION last 1 EMPTY")]
    [InlineData("TS.MREVRANGE - + AGGREGATION last 1 EMPTY FILTER a=b")]
    public void Empty_buckets_are_charged_before_they_are_filled(string request)
    {
        _node.Line("TS.ADD s 0 1 LABELS a b");
        _node.Line("TS.ADD s 9000000 1");

        AssertRefused(request, "OOM TSDB: EMPTY", Megabyte);
    }

    [Theory]
    [InlineData(4_096, "")]
    [InlineData(9_000, " AGGREGATION last 1 EMPTY")]
    public void A_range_of_several_batches_has_each_row_once(int count, string options)
    {
        AddSamples(count);
        string[] expected = [.. Enumerable.Range(0, count).Select(time => $"{time} {time / 3}")];

        Assert.Equal(expected, Rows(_node.Do($"TS.RANGE s - +{options}".Split(' '))));
        Assert.Equal(Enumerable.Reverse(expected).Take(5_000), Rows(_node.Do($"TS.MREVRANGE - + COUNT 5000{options} FILTER a=b".Split(' '))[0][2]));

        static string[] Rows(RespValue reply) => [.. reply.Items.Select(row => $"{row[0].Integer} {row[1].Text}")];
    }

    [Fact]
    public void Stored_samples_must_fit_into_what_the_data_leave_of_a_machine()
    {
        AddSamples(1_000);
        Assert.All(Enumerable.Range(0, 100), copy => _node.Line($"COPY s {copy}"));
        _node.Settings.MemoryBudget = new MemoryBudget(1024 * Megabyte);
        _node.Settings.MemoryBudget.ReportData(900 * Megabyte);

        AssertRefused($"TS.MRANGE - + AGGREGATION {Repeat("min", 16).Replace(' ', ',')} 1 FILTER a=b", "OOM TSDB: the result", 32 * Megabyte);
    }

    [Fact]
    public void Lua_gets_only_what_the_data_leave_of_a_machine_and_counts_in_its_budget()
    {
        MemoryBudget budget = _node.Settings.MemoryBudget = new MemoryBudget(1024 * Megabyte);
        budget.ReportData(900 * Megabyte);
        _node.Do("FUNCTION", "LOAD", "#!lua name=l\nlocal kept redis.register_function('keep', function(_, a) kept = string.rep('x', a[1]) return 1 end)");

        Assert.Contains("memory", _node.Ask("EVAL", $"return #string.rep('x', {70 * Megabyte})", "0"), StringComparison.Ordinal);
        Assert.Contains("memory", _node.Line($"FCALL keep 0 {70 * Megabyte}"), StringComparison.Ordinal);
        Assert.Equal(1, _node.Do("FCALL", "keep", "0", $"{20 * Megabyte}").Integer);

        _node.Advance(100);
        Assert.InRange(budget.RouterBytesMax, 380 * Megabyte, 406 * Megabyte);
    }

    [Fact]
    public void Only_the_first_late_sample_rewrites_a_huge_chunk()
    {
        AddSamples(33_000);

        _node.Line("TS.ADD s 5 5 ON_DUPLICATE LAST");

        long[] counts = [.. _node.Do("TS.INFO", "s", "DEBUG").Items[^1].Items.Select(chunk => chunk[5].Integer)];
        Assert.Equal(33_000, counts.Sum());
        Assert.InRange(counts.Max(), 1, 16_385);
    }

    [Fact]
    public void Selected_labels_are_charged_each_time()
    {
        _node.Line($"TS.CREATE s LABELS a b long {new string('x', 100_000)}");

        AssertRefused($"TS.MGET SELECTED_LABELS {Repeat("long", 1_000)} FILTER a=b", "OOM TSDB: SELECTED_LABELS", 24 * Megabyte);
    }

    [Theory]
    [InlineData("RE (b{90}){90}c")]
    [InlineData("GLOB *[c]LONG")]
    public void The_steps_of_ARGREP_are_limited_by_the_bytes_that_it_searches(string predicate)
    {
        _node.Do("ARSET", "k", "0", "found", new string('b', 20_000));

        AssertRefused(
            $"ARGREP k - + EXACT found {predicate.Replace("LONG", LongWord, StringComparison.Ordinal)}", "ERR the patterns take too many steps", 12 * Megabyte);
        Assert.Single(_node.Do("ARGREP", "k", "-", "+", "RE", "f").Items);
    }

    [Fact]
    public void Cheap_predicates_do_not_pay_for_an_expensive_one()
    {
        _node.Do("ARSET", "k", "0", new Random(1).GetString("ab", Megabyte / 2));

        AssertRefused($"ARGREP k - + {Repeat("EXACT x", 249)} RE a[ab]{{200}}c", "ERR the patterns take too many steps", 16 * Megabyte);
    }

    [Fact]
    public void ARGREP_searches_a_megabyte_with_nested_repetitions()
    {
        _node.Do("ARSET", "k", "0", new string('a', Megabyte), new string('a', Megabyte) + "b");

        Assert.Equal("[(integer) 1]", _node.Line("ARGREP k - + RE (a{1,100}){1,50}b"));
    }

    [Theory]
    [InlineData("ARMGET k", "0")]
    [InlineData("FT.MGET i", "a")]
    public void A_value_that_is_named_many_times_is_charged(string request, string name)
    {
        _node.Line("FT.CREATE i SCHEMA n NUMERIC");
        _node.Do("HSET", "a", "text", new string('x', Megabyte));
        _node.Do("ARSET", "k", "0", new string('x', Megabyte));

        AssertRefused($"{request} {Repeat(name, 500)}", "OOM the repeated values", 32 * Megabyte);
        Assert.Equal(3, _node.Do($"{request} {Repeat(name, 3)}".Split(' ')).Items.Count);
    }

    [Fact]
    public void Different_values_are_read_however_large_they_are_together()
    {
        _node.Do(["ARSET", "k", "0", .. Enumerable.Repeat(new string('x', Megabyte), 20)]);

        Assert.Equal(20, _node.Do(["ARMGET", "k", .. Enumerable.Range(0, 20).Select(index => $"{index}")]).Items.Count);
    }

    [Fact]
    public void Interpolated_empty_buckets_count_tenfold()
    {
        _node.Line("CONFIG SET maxmemory 0");
        _node.Line("TS.ADD s 0 1");
        _node.Line("TS.ADD s 1100000 2");

        AssertRefused("TS.RANGE s - + AGGREGATION twa 1 EMPTY", "ERR TSDB: EMPTY would add more", Megabyte);
    }

    [Theory]
    [InlineData("0", 600_000, "ERR TSDB: EMPTY would add more than 500000 values;")]
    [InlineData("64mb", 100_000, "OOM TSDB: EMPTY")]
    public void Empty_buckets_count_as_tables_in_a_script(string maxMemory, int buckets, string error)
    {
        const string Script = "return(#redis.call('TS.RANGE',KEYS[1],0,ARGV[1],'AGGREGATION','avg',1,'EMPTY'))";
        _node.Line($"CONFIG SET maxmemory {maxMemory}");
        _node.Line("TS.ADD s 0 1");
        _node.Line("TS.ADD s 9999 1");
        _node.Line($"TS.ADD s {buckets} 2");

        AssertRefused($"EVAL {Script} 1 s +", error, 4 * Megabyte);
        Assert.Equal("(integer) 10000", _node.Line($"EVAL {Script} 1 s 9999"));
    }

    [Fact]
    public void ARGREP_finds_the_same_parts_as_a_plain_search()
    {
        var random = new Random(1);
        string[] values = [.. Enumerable.Range(0, 40).Select(length => new string(random.GetItems("aAbB[{".AsSpan(), 3 * length)))];
        _node.Do(["ARSET", "k", "0", .. values]);
        foreach (string part in values.SelectMany(value => new[] { value[(value.Length / 4)..], value[..(value.Length / 20)].ToUpperInvariant() }))
        {
            Check("OR", StringComparison.Ordinal);
            Check("NOCASE", StringComparison.OrdinalIgnoreCase);

            void Check(string option, StringComparison comparison) => Assert.Equal(
                Enumerable.Range(0, values.Length).Where(index => values[index].Contains(part, comparison)),
                _node.Do("ARGREP", "k", "-", "+", "MATCH", part, option).Items.Select(index => (int)index.Integer));
        }
    }

    private static string Repeat(string word, int times) => string.Join(' ', Enumerable.Repeat(word, times));

    private static string Aliases(int count) => $"{3 * count} {string.Join(' ', Enumerable.Range(0, count).Select(alias => $"text AS f{alias}"))}";

    private void AddSamples(int count)
    {
        _node.Line("TS.CREATE s CHUNK_SIZE 1048576 LABELS a b");
        _node.Do(["TS.MADD", .. Enumerable.Range(0, count).SelectMany(time => new[] { "s", $"{time}", $"{time / 3}" })]);
    }

    private long AllocatedBy(string request, out RespValue reply)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        reply = _node.Do(request.Split(' '));
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private void AssertRefused(string request, string error, long allocatedMax)
    {
        Assert.InRange(AllocatedBy(request, out RespValue reply), 0, allocatedMax);
        Assert.StartsWith($"(error) {error}", reply.ToString());
    }
}
