using AkkaKv.Modules.Sketches;
using AkkaKv.Tests.Commands.Harness;
using Xunit.Abstractions;
using static AkkaKv.Tests.Commands.Sketches.SketchTestHelpers;

namespace AkkaKv.Tests.Commands.Sketches;

public sealed class TDigestTests(ITestOutputHelper output) : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("QUANTILE t 0 0.1 0.2 0.3 0.4 0.5 0.6 0.7 0.8 0.9 1", "1 2 3 3 4 4 4 5 5 5 5")]
    [InlineData("CDF t 0 1 2 3 4 5 6", "0 0.033333333333333333 0.13333333333333333 0.29999999999999999 0.53333333333333333 0.83333333333333337 1")]
    [InlineData("RANK t 0 1 2 3 4 5 6", "-1 0 2 4 8 12 15")]
    [InlineData("REVRANK t 0 1 2 3 4 5 6", "15 14 13 10 7 2 -1")]
    [InlineData("BYRANK t 0 1 2 3 6 10 14 15", "1 2 2 3 4 5 5 inf")]
    [InlineData("BYREVRANK t 0 4 5 9 12 14 15", "5 5 4 3 2 1 -inf")]
    public void A_small_digest_is_exact(string request, string expected)
    {
        _node.Run("TDIGEST.CREATE t COMPRESSION 1000", "TDIGEST.ADD t 1 2 2 3 3 3 4 4 4 4 5 5 5 5 5");
        Assert.Equal(expected, _node.Flat("TDIGEST." + request));
    }

    [Theory]
    [InlineData("0.1 0.6", "4")]
    [InlineData("0.3 0.9", "6.5")]
    [InlineData("0 1", "5.5")]
    public void A_trimmed_mean_leaves_out_both_ends(string cuts, string mean)
    {
        _node.Run("TDIGEST.CREATE t COMPRESSION 1000", "TDIGEST.ADD t 1 2 3 4 5 6 7 8 9 10");
        Assert.Equal($"\"{mean}\"", _node.Line("TDIGEST.TRIMMED_MEAN t " + cuts));
    }

    [Theory]
    [InlineData("MIN t", "\"nan\"")]
    [InlineData("MAX t", "\"nan\"")]
    [InlineData("TRIMMED_MEAN t 0 1", "\"nan\"")]
    [InlineData("QUANTILE t 0.5", "[\"nan\"]")]
    [InlineData("CDF t 1", "[\"nan\"]")]
    [InlineData("BYREVRANK t 0 1", "[\"nan\", \"nan\"]")]
    [InlineData("RANK t 1", "[(integer) -2]")]
    public void A_digest_is_empty_after_a_reset(string request, string expected)
    {
        _node.Run("TDIGEST.CREATE t", "TDIGEST.ADD t " + Words(Enumerable.Range(0, 100)), "TDIGEST.RESET t");
        Assert.Equal(expected, _node.Line("TDIGEST." + request));
    }

    [Fact]
    public void A_large_batch_is_combined_and_interpolated_by_the_rules_of_Redis()
    {
        // The expected figures are from a separate model of the t-digest's merging rules, not from a Redis server.
        _node.Run("TDIGEST.CREATE t", "TDIGEST.ADD t " + Words(Enumerable.Range(1, 5000).Select(number => Math.Pow(number * 7919 % 10007, 2))));
        Assert.Equal([49, 11872.134643734644, 6581579.742041585, 25404932.3756149, 81001392.10598032, 99940009],
            _node.Numbers("TDIGEST.QUANTILE t 0.0005 0.01 0.25 0.5 0.9 0.999"));
        Assert.Equal([0.0010244514106583073, 0.09581912644505529, 0.706391108696941], _node.Numbers("TDIGEST.CDF t 100.5 1e6 5e7"));
    }

    [Fact]
    public void TDIGEST_INFO_matches_the_example_in_the_documentation()
    {
        _node.Run("TDIGEST.CREATE t", "TDIGEST.ADD t 1 2 3 4 5");
        Assert.Equal(
            "Compression 100 Capacity 610 Merged nodes 0 Unmerged nodes 5 Merged weight 0 Unmerged weight 5 Observations 5 Total compressions 0 Memory "
                + "usage 9768",
            _node.Flat("TDIGEST.INFO t"));
    }

    [Theory]
    [InlineData("t 1 a", "Compression 50 ", "Merged nodes 3 Unmerged nodes 2 ", "1 5")]
    [InlineData("t 2 a b OVERRIDE", "Compression 300 ", "Observations 3 ", "4 6")]
    [InlineData("t 2 t t COMPRESSION 70", "Compression 70 ", "Observations 9 ", "1 3")]
    [InlineData("t 1 t OVERRIDE COMPRESSION 70", "Compression 70 ", "Observations 3 ", "1 3")]
    [InlineData("new 2 t a", "Compression 200 ", "Observations 5 ", "1 5")]
    public void A_merge_keeps_the_destination_unless_it_is_overridden(string request, string compression, string size, string range)
    {
        _node.Run("TDIGEST.CREATE t COMPRESSION 50", "TDIGEST.CREATE a COMPRESSION 200", "TDIGEST.CREATE b COMPRESSION 300");
        _node.Run("TDIGEST.ADD t 1 2 3", "TDIGEST.ADD a 4 5", "TDIGEST.ADD b 6", "EXPIRE t 100", "TDIGEST.MERGE " + request);

        string key = request.Split(' ')[0];
        Assert.All([compression, size], part => Assert.Contains(part, _node.Flat("TDIGEST.INFO " + key), StringComparison.Ordinal));
        Assert.Equal(range, _node.Flat($"TDIGEST.QUANTILE {key} 0 1"));
        Assert.Equal("(integer) -1", _node.Line("TTL " + key));
    }

    [Theory]
    [InlineData("CREATE t", "key already exists")]
    [InlineData("CREATE n SIZE 5", "wrong keyword")]
    [InlineData("CREATE n COMPRESSION 1.5", "error parsing compression parameter")]
    [InlineData("CREATE n COMPRESSION 0", "compression parameter needs to be a positive integer")]
    [InlineData("CREATE n COMPRESSION 1000001", "allocation failed")]
    [InlineData("RESET n", "key does not exist")]
    [InlineData("ADD t 1 nan", "error parsing val parameter")]
    [InlineData("ADD t 1 -inf", "val parameter needs to be a finite number")]
    [InlineData("MERGE n x t", "error parsing numkeys")]
    [InlineData("MERGE n 0 t", "numkeys needs to be a positive integer")]
    [InlineData("MERGE n 2 t n", "key does not exist")]
    [InlineData("MERGE n 1 t t", "wrong keyword")]
    [InlineData("MERGE t 1 t COMPRESSION 1000001", "allocation of destination digest failed")]
    [InlineData("QUANTILE t 0.5 x", "error parsing quantile")]
    [InlineData("QUANTILE t 1.1", "quantile should be in [0,1]")]
    [InlineData("CDF t x", "error parsing cdf")]
    [InlineData("REVRANK t nan", "error parsing value")]
    [InlineData("BYRANK t 1.5", "error parsing rank")]
    [InlineData("BYRANK t -1", "rank needs to be non negative")]
    [InlineData("TRIMMED_MEAN t x 1", "error parsing low_cut_percentile")]
    [InlineData("TRIMMED_MEAN t 0 x", "error parsing high_cut_percentile")]
    [InlineData("TRIMMED_MEAN t 0 2", "low_cut_percentile and high_cut_percentile should be in [0,1]")]
    [InlineData("TRIMMED_MEAN t 0.5 0.5", "low_cut_percentile should be lower than high_cut_percentile")]
    public void A_bad_request_changes_nothing(string request, string error)
    {
        _node.Run("TDIGEST.CREATE t", "TDIGEST.ADD t 1 2");
        _node.AssertRefused("TDIGEST." + request, "ERR T-Digest: " + error);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void A_digest_that_doubles_until_it_overflows_can_always_be_loaded(int compression)
    {
        _node.Run($"TDIGEST.CREATE t COMPRESSION {compression}", "TDIGEST.ADD t -1.7e308 -1e308 -1 0 1 2 1e308 1.7e308");
        for (int power = 3; power < 53; power++)
        {
            _node.Run("TDIGEST.MERGE t 1 t");
            Assert.True(_node.TryLoad($"copy{power}", _node.Saved("t")));
            double[] quantiles = _node.Numbers("TDIGEST.QUANTILE t 0 0.01 0.2 0.5 0.8 0.99 1");
            Assert.Equal(quantiles.Where(double.IsFinite).Order(), quantiles);
            Assert.All(_node.Numbers("TDIGEST.CDF t -1.5e308 0.5 1.5e308"), fraction => Assert.InRange(fraction, 0, 1));
        }

        _node.AssertRefused("TDIGEST.MERGE t 1 t", "ERR T-Digest: overflow detected");
        _node.AssertRefused("TDIGEST.ADD t 1", "ERR T-Digest: overflow detected");
    }

    [Fact]
    public void Reads_and_saves_do_not_make_a_master_differ_from_a_replica()
    {
        var random = new Random(5);
        string Addition() => "TDIGEST.ADD t " + Words(Enumerable.Range(0, random.Next(1, 40)).Select(_ => random.Next(500)));
        _node.Run("TDIGEST.CREATE t COMPRESSION 20", Addition(), Addition());
        using var replica = new TestNode();
        Assert.True(replica.TryLoad("t", _node.Saved("t")));
        for (int round = 0; round < 100; round++)
        {
            string addition = Addition();
            _node.Run(addition, "TDIGEST.QUANTILE t 0.5", "TDIGEST.MERGE other 1 t OVERRIDE");
            _node.Saved("t");
            replica.Run(addition);
        }

        Assert.Equal(_node.Saved("t"), replica.Saved("t"));
    }

    [Fact]
    public void The_saved_form_is_that_of_Redis()
    {
        _node.Run("TDIGEST.CREATE t", "TDIGEST.ADD t 2.5 1.5");
        Assert.Equal(ModuleValue("TDIS-TYPE", 100.0, 1.5, 2.5, 610, 2, 0, 0, 2.0, 0.0, 1.5, 2.5, 1.0, 1.0), _node.Saved("t"));
    }

    [Fact]
    public void The_single_observation_that_Redis_leaves_in_its_buffer_is_loaded()
    {
        Assert.True(_node.TryLoad("t", ModuleValue("TDIS-TYPE", 100.0, 7.0, 7.0, 610, 0, 1, 0, 0.0, 1.0)));
        Assert.Equal("7", _node.Flat("TDIGEST.QUANTILE t 0.5"));
    }

    [Fact]
    public void Heavy_centroids_at_the_ends_are_interpolated_towards_the_extremes()
    {
        Assert.True(_node.TryLoad("t", ModuleValue("TDIS-TYPE", 100.0, 0.0, 40.0, 610, 2, 0, 1, 16.0, 0.0, 12.0, 28.0, 8.0, 8.0)));
        Assert.Equal([0, 6, 20, 34, 40], _node.Numbers("TDIGEST.QUANTILE t 0 0.15625 0.5 0.84375 1"));
        Assert.Equal([0.03125, 0.15625, 0.5, 0.84375, 0.96875], _node.Numbers("TDIGEST.CDF t 0 6 20 34 40"));
    }

    [Theory]
    [InlineData(0, 0.0)]
    [InlineData(0, 1e18)]
    [InlineData(1, 1.6)]
    [InlineData(2, double.PositiveInfinity)]
    [InlineData(3, 1_000_000)]
    [InlineData(4, 600)]
    [InlineData(5, 3)]
    [InlineData(7, 3.0)]
    [InlineData(9, 2.6)]
    [InlineData(10, double.NaN)]
    [InlineData(11, 0.0)]
    [InlineData(12, 1e300)]
    public void A_digest_with_a_damaged_field_is_refused(int field, object value)
    {
        object[] fields = [100.0, 1.5, 2.5, 610, 2, 0, 0, 2.0, 0.0, 1.5, 2.5, 1.0, 1.0];
        fields[field] = value;
        Assert.False(_node.TryLoad("t", ModuleValue("TDIS-TYPE", fields)));
    }

    [Theory]
    [InlineData(100, 1, 0.01)]
    [InlineData(100, 10_000, 0.01)]
    [InlineData(1000, 50, 0.002)]
    public void Quantiles_of_latencies_are_close_and_closest_in_the_tails(int compression, int batch, double errorMax)
    {
        var random = new Random(6);
        double[] values = [.. Enumerable.Range(0, 10_000).Select(_ => -Math.Log(1 - random.NextDouble()))];
        _node.Run($"TDIGEST.CREATE t COMPRESSION {compression}");
        _node.Run([.. values.Chunk(batch).Select(chunk => "TDIGEST.ADD t " + Words(chunk))]);

        Array.Sort(values);
        double[] fractions = [0.001, 0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.99, 0.999];
        double[] errors = [.. _node.Numbers("TDIGEST.QUANTILE t " + Words(fractions))
            .Select((estimate, index) => Math.Abs(((double)values.Count(value => value < estimate) / values.Length) - fractions[index]))];
        output.WriteLine($"errors of the rank: {Words(errors.Select(error => Math.Round(error, 5)))}; {_node.Do("MEMORY", "USAGE", "t").Integer} bytes");
        Assert.All(errors, error => Assert.InRange(error, 0, errorMax));
        Assert.All([errors[0], errors[1], errors[^2], errors[^1]], error => Assert.InRange(error, 0, errorMax / 5));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1e-16)]
    [InlineData(0.99999999)]
    [InlineData(1.4142)]
    [InlineData(1.4143)]
    [InlineData(9e15)]
    public void The_portable_logarithm_agrees_with_that_of_the_system(double value) =>
        Assert.Equal(Math.Log(value), PortableMath.Log(value), tolerance: Math.Abs(Math.Log(value)) * 1e-15);
}
