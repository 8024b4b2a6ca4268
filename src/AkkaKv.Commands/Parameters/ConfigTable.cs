namespace AkkaKv.Commands.Parameters;

/// <summary>Finds the rows of <see cref="Setting"/>, <see cref="ParametersWithoutEffect"/> and <see cref="NewerParametersWithoutEffect"/>.</summary>
public static class ConfigTable
{
    /// <summary>All parameters that CONFIG knows, in the order in which CONFIG GET lists them.</summary>
    public static IReadOnlyList<ConfigParameter> All { get; } =
        [.. Setting.Rows.Where(row => !row.Is(SettingTraits.HoconOnly)), .. ParametersWithoutEffect.All, .. NewerParametersWithoutEffect.All];

    /// <summary>The rows that have a path in reference.conf, by that path.</summary>
    public static IReadOnlyDictionary<string, ConfigParameter> ByPath { get; } = Setting.Rows.Where(row => row.Path is not null)
        .ToDictionary(row => row.Path!, StringComparer.Ordinal);

    private static readonly Dictionary<string, ConfigParameter> ByName = All.Select(row => (row.Name, row))
        .Concat(All.Where(row => row.Alias is not null).Select(row => (row.Alias!, row)))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>The parameter of that name or alias, in any case; null if there is none.</summary>
    public static ConfigParameter? Find(string name) => ByName.GetValueOrDefault(name);
}
