namespace AkkaKv.Definitions.Parameters;

/// <summary>The actions to run when a setting changes, registered by the components concerned. Code that reads a setting on each use needs none.</summary>
public sealed class SettingChangeHandlers(ServerSettings inForce)
{
    private readonly Dictionary<ConfigParameter, Func<string?>> _effects = [];

    /// <summary>Registers an action that applies a setting's new value.</summary>
    public void On<T>(Setting<T> setting, Action<T> apply)
        where T : notnull => OnOrRefuse(setting, value =>
        {
            apply(value);
            return null;
        });

    /// <summary>Registers an action that applies a setting's new value and can fail. If it returns an error, CONFIG SET restores the old value.</summary>
    public void OnOrRefuse<T>(Setting<T> setting, Func<T, string?> apply)
        where T : notnull => _effects.Add(setting, () => apply(inForce.Get(setting)));

    /// <summary>
    /// Applies a setting's current value by running the action registered for that setting, if any. Returns an error message, or null on success.
    /// </summary>
    public string? Apply(ConfigParameter setting) => _effects.GetValueOrDefault(setting)?.Invoke();
}
