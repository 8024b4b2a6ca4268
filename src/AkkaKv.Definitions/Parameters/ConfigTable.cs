namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// Looks up the configuration parameters defined in <see cref="Setting"/>, <see cref="ParametersWithoutEffect"/>, <see cref="SearchParameters"/> and
/// <see cref="Redis8ParametersWithoutEffect"/>.
/// </summary>
public static class ConfigTable
{
    /// <summary>All parameters that CONFIG knows, in the order in which CONFIG GET lists them.</summary>
    public static IReadOnlyList<ConfigParameter> All { get; } =
    [
        .. Setting.Rows.Where(row => !row.Is(SettingTraits.HoconOnly)), .. ParametersWithoutEffect.All, .. Redis8ParametersWithoutEffect.All,
        .. SearchParameters.WithoutEffect,
    ];

    /// <summary>The settings that have a path in reference.conf, indexed by that path.</summary>
    public static IReadOnlyDictionary<string, ConfigParameter> ByPath { get; } = Setting.Rows.Where(row => row.Path is not null)
        .ToDictionary(row => row.Path!, StringComparer.Ordinal);

    private static readonly Dictionary<string, ConfigParameter> ByName = All.Select(row => (row.Name, row))
        .Concat(All.Where(row => row.Alias is not null).Select(row => (row.Alias!, row)))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Finds a CONFIG parameter by name or alias, ignoring case; null if there is none.</summary>
    public static ConfigParameter? Find(string name) => ByName.GetValueOrDefault(name);
}
