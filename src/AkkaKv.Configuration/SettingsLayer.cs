using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>Where a value was given: a file with a line, a variable, the command line; null for the defaults of reference.conf.</summary>
internal sealed record SettingSource(string? Where);

/// <summary>The settings from one source, which override those of earlier sources.</summary>
internal sealed class SettingsLayer
{
    private readonly Dictionary<string, (SettingEntry Entry, SettingSource Source)> _settings = new(StringComparer.Ordinal);

    /// <summary>All settings of the layer, in the order in which they were first given.</summary>
    public IReadOnlyDictionary<string, (SettingEntry Entry, SettingSource Source)> Settings => _settings;

    /// <summary>Gives one setting a value; a later value replaces an earlier one.</summary>
    public void Set(string path, SettingEntry entry, SettingSource source) => _settings[FormerSettingPaths.Resolve(path)] = (entry, source);

    /// <summary>Removes a setting.</summary>
    public void Remove(string path) => _settings.Remove(path);

    /// <summary>Applies the settings from another configuration source on top of the ones already collected, replacing any existing values.</summary>
    /// <remarks>
    /// A secret can be given directly or as a file name. Either form in the overriding layer replaces the other form in this layer. An empty value replaces
    /// nothing, so an unset variable cannot remove a password file.
    /// </remarks>
    public void Override(SettingsLayer over)
    {
        foreach ((string path, (SettingEntry entry, SettingSource _)) in over._settings)
        {
            if (entry.Text.Length > 0 && SecretSettings.AlternativeOf(path) is { } other && _settings.ContainsKey(other))
            {
                _settings[other] = (new SettingEntry(""), new SettingSource(null));
            }
        }

        foreach ((string path, (SettingEntry entry, SettingSource source)) in over._settings)
        {
            _settings[path] = (entry, source);
        }
    }
}
