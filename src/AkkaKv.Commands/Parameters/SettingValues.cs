namespace AkkaKv.Commands.Parameters;

/// <summary>Has a value for every row of <see cref="Setting"/>.</summary>
public interface ISettingValues
{
    /// <summary>The value of a row.</summary>
    T Get<T>(Setting<T> setting)
        where T : notnull;
}

/// <summary>An immutable set of values. Rows that were given none have their default.</summary>
public sealed class SettingValues : ISettingValues
{
    private readonly Dictionary<ConfigParameter, object> _values;

    private SettingValues(Dictionary<ConfigParameter, object> values) => _values = values;

    /// <summary>Every row has its default.</summary>
    public static SettingValues Defaults { get; } = new([]);

    /// <inheritdoc/>
    public T Get<T>(Setting<T> setting)
        where T : notnull => _values.GetValueOrDefault(setting) is T value ? value : setting.Default;

    /// <summary>A copy with one value changed.</summary>
    public SettingValues With<T>(Setting<T> setting, T value)
        where T : notnull => new(new(_values) { [setting] = value });

    /// <summary>Copies the explicitly set values into the live settings.</summary>
    public void CopyTo(ServerSettings settings)
    {
        foreach (ConfigParameter setting in Setting.Rows.Where(_values.ContainsKey))
        {
            setting.Copy(this, settings);
        }
    }
}
