using System.Reflection;
using System.Text;

namespace AkkaKv.Hosting.Tests;

public sealed class PublicApiTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>
    /// Guards against accidental changes to the public API, which applications are compiled against. Record an intended change in
    /// src/AkkaKv.Hosting/PublicApi.txt, where a reviewer sees it.
    /// </summary>
    [Fact]
    public void The_public_API_matches_PublicApi_txt()
    {
        var api = new StringBuilder();
        foreach (var type in typeof(AkkaKvServer).Assembly.GetExportedTypes().OrderBy(type => type.FullName, StringComparer.Ordinal))
        {
            var bases = type.GetInterfaces().Select(Name).Order(StringComparer.Ordinal);
            api.Append($"{type.FullName} : {string.Join(", ", type.BaseType is { } parent ? bases.Prepend(Name(parent)) : bases)}\n");
            foreach (var member in type.GetMembers(Declared).Select(Describe).OfType<string>().Order(StringComparer.Ordinal))
            {
                api.Append($"    {member}\n");
            }
        }

        Assert.Equal(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "PublicApi.txt")), api.ToString());
    }

    [Fact]
    public void No_released_type_or_member_has_disappeared() => Assert.Empty(ReadMembers("ReleasedPublicApi.txt").Except(ReadMembers("PublicApi.txt")));

    private static IEnumerable<(string Type, string Line)> ReadMembers(string file)
    {
        var type = "";
        foreach (var line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, file)))
        {
            type = line.StartsWith(' ') ? type : line.Split(' ')[0];
            yield return (type, line);
        }
    }

    /// <summary>
    /// Formats a public member for the API listing. Returns null for special methods, such as property accessors, which are not listed separately.
    /// </summary>
    private static string? Describe(MemberInfo member) => member switch
    {
        ConstructorInfo constructor => $"{constructor.DeclaringType!.Name}({Parameters(constructor)})",
        MethodInfo { IsSpecialName: true } => null,
        MethodInfo method => $"{(method.IsStatic ? "static " : "")}{Name(method.ReturnType)} {method.Name}({Parameters(method)})",
        PropertyInfo property => $"{Name(property.PropertyType)} {property.Name} {{ "
            + $"{(property.CanRead ? "get; " : "")}{(property.SetMethod is { IsPublic: true } ? "set; " : "")}}}",
        _ => member.ToString(),
    };

    private static string Parameters(MethodBase method) => string.Join(", ", method.GetParameters().Select(parameter =>
        $"{Name(parameter.ParameterType)} {parameter.Name}{(parameter.HasDefaultValue ? $" = {parameter.DefaultValue ?? "default"}" : "")}"));

    private static string Name(Type type) => type.IsGenericType
        ? $"{type.Name[..type.Name.IndexOf('`')]}<{string.Join(", ", type.GetGenericArguments().Select(Name))}>"
        : type.Name;
}
