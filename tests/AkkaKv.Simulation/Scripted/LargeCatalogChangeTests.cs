using AkkaKv.Simulation.Links;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

public sealed class LargeCatalogChangeTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    [Fact]
    public void A_large_dictionary_on_slow_links_does_not_keep_users_from_being_changed()
    {
        StartWithCatalog(TwoShards with { Sentinels = 5 });
        Order(Router, $"FT.DICTADD first {Words()}", $"FT.DICTADD second {Words()}");
        World.Fabric.Weather = NetworkConditions.Calm with { MessageByteUs = 1 };
        Ask(Router, $"FT.DICTADD third {Words()}".Split(' '));
        World.Run(5_000);

        Order(Router, "ACL SETUSER late on nopass");
        Assert.Equal(9_000, Call(Router, "FT.DICTDUMP", "third").Items.Count);

        static string Words() => string.Join(' ', Enumerable.Range(0, 9_000).Select(number => $"{number:D90}"));
    }
}
