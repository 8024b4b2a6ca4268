using AkkaKv.Router;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Router;

/// <summary>The parts of the router refer one way. docs/internals/architecture.md describes the layers.</summary>
public sealed class RouterLayerTests
{
    private static readonly CodeLayers Layers = new(
        typeof(RouterLoop).Assembly,
        [""], ["Masters", "Results"], ["Clients", "Requests", "Merging"], ["Forwarding", "Searching"], [nameof(RouterLoop)], ["Host"]);

    [Fact]
    public void Every_type_has_a_layer() => Assert.DoesNotContain(Layers.Types, type => Layers.LayerOf(type) < 0);

    [Fact]
    public void No_type_refers_to_a_higher_layer() => Layers.AssertNoneRefersUpwards();
}
