using AkkaKv.Engine;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands;

/// <summary>The parts of the engine refer one way. docs/internals/architecture.md describes the layers.</summary>
public sealed class EngineLayerTests
{
    private static readonly CodeLayers Layers = new(
        typeof(CommandEngine).Assembly,
        ["", "Sessions", "Host", "Migrations"],
        ["State", "Cluster", "Statistics"],
        ["Propagation", "Observers", "Channels", "Tracking", "Clients"],
        ["Effects"],
        ["Storage"],
        ["Execution", "Access", nameof(CommandContext), nameof(CommandHandler), nameof(CommandHandlerTable)],
        ["Scripts"],
        ["Results", "Catalog", "Ownership", "Placement", "Upgrade", "Eviction", "Feeds"],
        ["Checks"],
        ["CrossShard"],
        ["Dispatch", "Maintenance"],
        [nameof(CommandEngine)]);

    [Fact]
    public void Every_type_has_a_layer() => Assert.DoesNotContain(Layers.Types, type => Layers.LayerOf(type) < 0);

    [Fact]
    public void No_type_refers_to_a_higher_layer() => Layers.AssertNoneRefersUpwards();

    [Fact]
    public void The_composition_refers_to_every_layer() =>
        Assert.Equal(Layers.Count, CodeReferences.TypesUsedBy(typeof(CommandEngine)).Intersect(Layers.Types).Select(Layers.LayerOf).Distinct().Count());
}
