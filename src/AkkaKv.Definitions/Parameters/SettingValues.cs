namespace AkkaKv.Definitions.Parameters;

/// <summary>Provides a value for every <see cref="Setting"/>.</summary>
public interface ISettingValues
{
    /// <summary>Returns the value of a setting.</summary>
    T Get<T>(Setting<T> setting)
        where T : notnull;
}

/// <summary>An immutable set of setting values. A setting that was given no value has its default.</summary>
public sealed class SettingValues : ISettingValues
{
    private readonly Dictionary<ConfigParameter, object> _values;

    private SettingValues(Dictionary<ConfigParameter, object> values) => _values = values;

    /// <summary>The set in which every setting has its default value.</summary>
    public static SettingValues Defaults { get; } = new([]);

    /// <inheritdoc/>
    public T Get<T>(Setting<T> setting)
        where T : notnull => _values.GetValueOrDefault(setting) is T value ? value : setting.Default;

    /// <summary>Returns a copy of the setting values with one value changed.</summary>
    public SettingValues With<T>(Setting<T> setting, T value)
        where T : notnull => new(new(_values) { [setting] = value });

    /// <summary>Copies the setting values that were given explicitly, rather than left at their defaults, into the server's live settings.</summary>
    public void CopyTo(ServerSettings settings)
    {
        foreach (ConfigParameter setting in Setting.Rows.Where(_values.ContainsKey))
        {
            setting.Copy(this, settings);
        }
    }
}
