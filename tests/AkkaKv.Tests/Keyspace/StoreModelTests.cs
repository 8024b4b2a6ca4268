namespace AkkaKv.Tests.Keyspace;

/// <summary>
/// Compares the key store with a plain dictionary under random operations. The allocator poisons freed blocks, and throws on a write after free or a double
/// free.
/// </summary>
public sealed class StoreModelTests
{
    [Theory]
    [InlineData(1, 20, 20_000)]
    [InlineData(2, 300, 40_000)]
    [InlineData(3, 5_000, 60_000)]
    [InlineData(4, 5_000, 60_000)]
    [Trait("Suite", "Slow")]
    public void Random_operations_agree_with_a_plain_dictionary(int seed, int keyCount, int operations)
    {
        using var run = new StoreWithReferenceModel(seed, keyCount);
        run.Execute(operations);
    }

    [Fact]
    public void Waves_of_growth_and_shrinking_agree_with_a_plain_dictionary()
    {
        using var run = new StoreWithReferenceModel(5, 30_000);
        for (var wave = 0; wave < 3; wave++)
        {
            run.FillAndDrain();
            run.CheckAll();
        }
    }
}
