using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Modules.Json;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Vectors;
using static AkkaKv.Tests.Search.Vectors.SampleVectorField;

namespace AkkaKv.Tests.Search.Vectors;

public sealed class VectorDistanceTests
{
    [Theory]
    [InlineData(VectorType.Float16, 2e-3)]
    [InlineData(VectorType.Float32, 1e-5)]
    [InlineData(VectorType.Float64, 1e-13)]
    public void Distances_follow_their_definitions_at_every_length(VectorType type, double tolerance)
    {
        foreach (var metric in Enum.GetValues<VectorMetric>())
        {
            foreach (var dimensions in (int[])[1, 3, 4, 7, 8, 15, 16, 31, 32, 33, 47, 769])
            {
                using var field = new SampleVectorField(Hnsw(dimensions, metric, type));
                var (left, right) = (field.NextVector(), field.NextVector());
                field.Set(5, left);
                var expected = metric switch
                {
                    VectorMetric.L2 => left.Zip(right, (x, y) => (x - y) * (x - y)).Sum(),
                    VectorMetric.InnerProduct => 1 - Dot(left, right),
                    _ => 1 - (Dot(left, right) / Math.Sqrt(Dot(left, left) * Dot(right, right))),
                };
                Assert.Equal(expected, field.Query(right).DistanceTo(5), tolerance * Math.Max(1, Math.Abs(expected)));
                Assert.Equal(double.NaN, field.Query(right).DistanceTo(4));
            }
        }

        static double Dot(double[] left, double[] right) => left.Zip(right, (x, y) => x * y).Sum();
    }

    [Fact]
    public void Cosine_distances_are_rounded_to_32_bits_after_each_operation()
    {
        using var field = new SampleVectorField(Hnsw(3, VectorMetric.Cosine));
        field.Set(0, [3, 3, 3]);
        Assert.Equal(2.0000002384185791, field.Query([-6, -6, -6]).DistanceTo(0));
        Assert.Equal(0.66666662693023682, field.Query([6, -6, 6]).DistanceTo(0));
    }

    [Fact]
    public void Every_float16_value_is_widened_exactly()
    {
        using var field = new SampleVectorField(Hnsw(8, VectorMetric.InnerProduct, VectorType.Float16));
        var query = field.Query([0, 0, 0, 0, 0, 32768, 0, 0]);
        var vector = new ushort[8];
        for (var bits = 0; bits <= ushort.MaxValue; bits++)
        {
            vector[5] = (ushort)bits;
            field.Index.Set(0, MemoryMarshal.AsBytes<ushort>(vector));
            var half = BitConverter.UInt16BitsToHalf((ushort)bits);
            Assert.True(query.DistanceTo(0) == (Half.IsFinite(half) ? 1 - ((float)half * 32768) : float.PositiveInfinity));
        }
    }

    [Theory]
    [InlineData("[1, -2.5, 0.1]", true)]
    [InlineData("[1, -2.5]", false)]
    [InlineData("[1, -2.5, 0.1, 4]", false)]
    [InlineData("[1, \"-2.5\", 0.1]", false)]
    [InlineData("[[1], [-2.5], [0.1]]", false)]
    [InlineData("{\"a\": 1, \"b\": -2.5, \"c\": 0.1}", false)]
    [InlineData("3", false)]
    public void A_JSON_vector_is_an_array_with_a_number_for_each_dimension(string json, bool isVector)
    {
        foreach (var type in (VectorType[])[VectorType.Float32, VectorType.Float64, VectorType.Float16])
        {
            using var field = new SampleVectorField(Hnsw(3, type: type));
            Assert.True(new JsonParser().TryParse(Encoding.ASCII.GetBytes(json), out var value, out _));
            var bytes = new byte[field.Index.Field.VectorBytes];
            Assert.Equal(isVector, VectorFormatConverter.FromJson(value, field.Index.Field, bytes));
            Assert.True(!isVector || bytes.SequenceEqual(field.Bytes([1, -2.5, 0.1])));
        }
    }
}
