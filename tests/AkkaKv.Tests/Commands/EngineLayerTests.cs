using AkkaKv.Engine;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands;

/// <summary>The parts of the engine refer one way. docs/internals/architecture.md describes the layers.</summary>
public sealed class EngineLayerTests
{
    /// <summary>The folders of each layer, from the lowest. A type that is listed by name does not belong to the layer of its folder.</summary>
    private static readonly string[][] Layers =
    [
        ["", "Sessions", "Host", "Migrations"],
        ["State", "Cluster", "Statistics"],
        ["Propagation", "Observers", "Channels", "Tracking", "Clients"],
        ["Effects"],
        ["Storage"],
        ["Execution", "Access", nameof(CommandContext), nameof(CommandHandler), nameof(CommandHandlerTable)],
        ["Scripts"],
        ["Results", "Catalog", "Ownership", "Placement", "Eviction"],
        ["Checks"],
        ["CrossShard"],
        ["Dispatch", "Maintenance"],
        [nameof(CommandEngine)],
    ];

    private static readonly Type[] Types = CodeReferences.TypesOf(typeof(CommandEngine).Assembly);

    [Fact]
    public void Every_type_has_a_layer() => Assert.DoesNotContain(Types, type => LayerOf(type) < 0);

    [Fact]
    public void No_type_refers_to_a_higher_layer()
    {
        string[] upwards =
        [
            .. Types.SelectMany(type => CodeReferences.TypesUsedBy(type).Intersect(Types)
                .Where(target => LayerOf(target) > LayerOf(type))
                .Select(target => $"{type.Name} --> {target.Name}")),
        ];

        Assert.True(upwards.Length == 0, string.Join('\n', upwards));
    }

    [Fact]
    public void The_composition_refers_to_every_layer() =>
        Assert.Equal(Layers.Length, CodeReferences.TypesUsedBy(typeof(CommandEngine)).Intersect(Types).Select(LayerOf).Distinct().Count());

    private static int LayerOf(Type type)
    {
        string folder = type.Namespace!.Split('.').ElementAtOrDefault(2) ?? "";
        int named = Array.FindIndex(Layers, layer => layer.Contains(type.Name));
        return named >= 0 ? named : Array.FindIndex(Layers, layer => layer.Contains(folder));
    }
}
