using System.Text;
using AkkaKv.Keyspace;

namespace AkkaKv.Tests.Keyspace;

public sealed class KeyRecountTests
{
    private const int Groups = 10;

    [Theory]
    [InlineData(2_000, 1.0)]
    [InlineData(40_000, 0.0)]
    [InlineData(20_000, 0.5)]
    public void A_recount_in_slices_is_exact_while_the_table_grows_or_shrinks(int keys, double shareOfAdditions)
    {
        using var store = new KeyValueStore(2, hashSeed: 1) { Grouping = new KeySlotGrouping(Groups, key => key.Length % Groups) };
        var (random, names, next) = (new Random(1), new List<byte[]>(), 0);
        Enumerable.Range(0, keys).ToList().ForEach(_ => Add());

        store.Regroup(new KeySlotGrouping(Groups, key => key[^1] % Groups), KeyRecount.InSlices);

        Assert.True(store[1].MayHaveKeysOf(0));
        int slices = 0;
        for (; store.RecountSome(); slices++)
        {
            for (int change = 0; change < 2_500 && slices < 15; change++)
            {
                if (random.NextDouble() < shareOfAdditions)
                {
                    Add();
                }
                else
                {
                    Assert.True(store[1].Remove(names[^1]));
                    names.RemoveAt(names.Count - 1);
                }
            }

            Assert.True(store[1].Rename(names[0], names[0] = NewName()));
        }

        Assert.InRange(slices, 2, int.MaxValue);
        Assert.All(Enumerable.Range(0, Groups), group => Assert.Equal(names.Count(name => name[^1] % Groups == group), store[1].CountOfGroup(group)));

        byte[] NewName() => Encoding.ASCII.GetBytes($"key:{next++}");

        void Add()
        {
            names.Add(NewName());
            store[1].SetString(names[^1], "v"u8, Database.NoExpiry);
        }
    }
}
