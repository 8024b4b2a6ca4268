using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;

namespace AkkaKv.Tests.Keyspace.VectorSets;

public sealed class DistanceTests
{
    [Theory]
    [InlineData(Quantization.None, 1e-6)]
    [InlineData(Quantization.Q8, 0.02)]
    [InlineData(Quantization.Binary, 1e-6)]
    public void A_distance_is_one_minus_the_cosine_at_every_length(Quantization quantization, double tolerance)
    {
        foreach (var dimensions in (int[])[1, 7, 8, 15, 16, 31, 32, 33, 64, 65, 200, 1539])
        {
            using var set = new SampleVectorSet(new VectorSetParameters(dimensions, quantization, M: 4));
            var (left, right) = (set.NextVector(), set.NextVector());
            set.Editor.Add("left"u8, left, ef: 1);
            if (quantization == Quantization.Binary)
            {
                (left, right) = (Signs(left), Signs(right));
            }

            var cosine = Dot(left, right) / Math.Sqrt(Dot(left, left) * Dot(right, right));
            Assert.Equal(1 - cosine, set.View.Scan(right, 1).DistanceAt(0), tolerance);
        }

        static float[] Signs(float[] vector) => Array.ConvertAll(vector, component => component > 0 ? 1f : -1f);
        static double Dot(float[] left, float[] right) => left.Zip(right, (x, y) => (double)x * y).Sum();
    }

    [Theory]
    [InlineData(Quantization.None)]
    [InlineData(Quantization.Q8)]
    public void Vectors_that_are_zero_or_not_finite_do_not_disturb_the_others(Quantization quantization)
    {
        using var set = new SampleVectorSet(new VectorSetParameters(4, quantization, M: 4));
        float[] odd = [0, float.NaN, float.PositiveInfinity, float.MaxValue, float.Epsilon];
        for (var number = 0; number < 100; number++)
        {
            set.Editor.Add(SampleVectorSet.Name(number), number % 2 == 0 ? set.NextVector() : [odd[number % 5], 0, 0, -odd[number % 3]], ef: 20);
        }

        set.Editor.Add("plain"u8, [1, 2, 3, 4], ef: 20);
        Assert.Equal(101, set.CheckGraph());
        Assert.Equal("plain"u8, set.View.Search([2, 4, 6, 8], ef: 20)[0].Name);
    }
}
