namespace AkkaKv.Benchmarks.Vectors;

/// <summary>
/// Generates reproducible random vectors that resemble embeddings. The vectors form clusters; each cluster spreads mainly along a few directions, with a little
/// noise in all others.
/// </summary>
internal sealed class ClusteredVectors
{
    private const int Directions = 24;
    private const float Spread = 0.2f;
    private const float Noise = 0.2f;

    private readonly Random _random = new(1);

    // For each cluster of vectors, its centre followed by the directions along which its vectors vary.
    private readonly float[][][] _clusters;

    public ClusteredVectors(int dimensions, int clusters) =>
        _clusters = [.. Enumerable.Range(0, clusters).Select(_ => Enumerable.Range(0, 1 + Directions).Select(_ => Draw(dimensions, 1)).ToArray())];

    public float[][] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => Next())];

    private float[] Next()
    {
        var cluster = _clusters[_random.Next(_clusters.Length)];
        var vector = Draw(cluster[0].Length, Noise);
        var weights = Draw(cluster.Length, Spread);
        weights[0] = 1;
        for (var part = 0; part < cluster.Length; part++)
        {
            var (direction, weight) = (cluster[part], weights[part]);
            for (var index = 0; index < vector.Length; index++)
            {
                vector[index] += weight * direction[index];
            }
        }

        return vector;
    }

    /// <summary>
    /// Draws random numbers with mean 0 and the given standard deviation. The difference of two uniform numbers is close enough to a normal distribution.
    /// </summary>
    private float[] Draw(int count, float deviation)
    {
        var numbers = new float[count];
        for (var index = 0; index < count; index++)
        {
            numbers[index] = (_random.NextSingle() - _random.NextSingle()) * MathF.Sqrt(6) * deviation;
        }

        return numbers;
    }
}
