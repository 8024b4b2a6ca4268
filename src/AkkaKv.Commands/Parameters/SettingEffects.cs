namespace AkkaKv.Commands.Parameters;

/// <summary>What must be done when a setting changes, registered by the part of the node that does it. Code that reads a setting each time it needs it registers nothing.</summary>
public sealed class SettingEffects(ServerSettings inForce)
{
    private readonly Dictionary<ConfigParameter, Func<string?>> _effects = [];

    /// <summary>Registers what is done with a new value.</summary>
    public void On<T>(Setting<T> setting, Action<T> apply)
        where T : notnull => OnOrRefuse(setting, value =>
        {
            apply(value);
            return null;
        });

    /// <summary>The same for an effect that can fail: it returns the reason, and CONFIG SET restores the old value.</summary>
    public void OnOrRefuse<T>(Setting<T> setting, Func<T, string?> apply)
        where T : notnull => _effects.Add(setting, () => apply(inForce.Get(setting)));

    /// <summary>Applies the value that is now in force. Returns why that cannot be, or null.</summary>
    public string? Apply(ConfigParameter setting) => _effects.GetValueOrDefault(setting)?.Invoke();
}
