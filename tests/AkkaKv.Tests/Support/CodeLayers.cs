using System.Reflection;

namespace AkkaKv.Tests.Support;

/// <summary>The layers of a project.</summary>
/// <param name="assembly">The project's assembly.</param>
/// <param name="layers">The folders of each layer, from the lowest. A type that is listed by name does not belong to the layer of its folder.</param>
internal sealed class CodeLayers(Assembly assembly, params string[][] layers)
{
    public Type[] Types { get; } = CodeReferences.TypesOf(assembly);

    public int Count => layers.Length;

    /// <summary>The index of a type's layer; negative if it has none.</summary>
    public int LayerOf(Type type)
    {
        string folder = type.Namespace!.Split('.').ElementAtOrDefault(2) ?? "";
        int named = Array.FindIndex(layers, layer => layer.Contains(type.Name));
        return named >= 0 ? named : Array.FindIndex(layers, layer => layer.Contains(folder));
    }

    public void AssertNoneRefersUpwards()
    {
        string[] upwards =
        [
            .. Types.SelectMany(type => CodeReferences.TypesUsedBy(type).Intersect(Types)
                .Where(target => LayerOf(target) > LayerOf(type))
                .Select(target => $"{type.Name} --> {target.Name}")),
        ];

        Assert.True(upwards.Length == 0, string.Join('\n', upwards));
    }
}
