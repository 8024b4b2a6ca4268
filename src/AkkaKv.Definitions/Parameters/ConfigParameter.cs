namespace AkkaKv.Definitions.Parameters;

/// <summary>A setting without its value type: this base class handles the value as text. <see cref="Setting"/> lists all settings.</summary>
public abstract class ConfigParameter(string name, string? alias, string? path, SettingTraits traits)
{
    /// <summary>The text that CONFIG GET shows instead of a secret.</summary>
    public const string Mask = "********";

    /// <summary>The parameter's name in CONFIG and in a redis.conf.</summary>
    public string Name => name;

    /// <summary>A second name for the parameter, from an older version or another server, which CONFIG also shows and accepts.</summary>
    public string? Alias => alias;

    /// <summary>The parameter's path in reference.conf; null if it has none and is set by name in <c>akkakv.parameters</c>.</summary>
    public string? Path => path;

    /// <summary>Whether CONFIG SET can change the parameter and the change has an effect.</summary>
    public bool IsAdjustable => !Is(SettingTraits.Fixed | SettingTraits.NoEffect);

    /// <summary>Whether a value that is set through a router applies to all shards, and so is kept in the cluster's catalog.</summary>
    public bool IsClusterWide => !Is(SettingTraits.Fixed | SettingTraits.PerNode | SettingTraits.PerShard | SettingTraits.HoconOnly);

    /// <summary>Whether a backup has the catalog's value. Archives are not encrypted, so they have no logins.</summary>
    public bool IsBackedUp => IsClusterWide && !Is(SettingTraits.Password | SettingTraits.Secret);

    /// <summary>The type of the parameter's values.</summary>
    public abstract SettingType Type { get; }

    /// <summary>Whether the configuration parameter has at least one of the given <c>SettingTraits</c> flags.</summary>
    public bool Is(SettingTraits any) => (traits & any) != 0;

    /// <summary>The parameter's value as text; CONFIG GET shows it unless it is a secret.</summary>
    public abstract string Show(ServerSettings settings);

    /// <summary>Validates a value for the parameter. Returns Redis's error text, or null.</summary>
    public abstract string? Check(string text);

    /// <summary>Sets the parameter's value from text. Returns Redis's error text, or null.</summary>
    public abstract string? Change(ServerSettings settings, string text);

    /// <summary>
    /// Reads this setting from the HOCON configuration at <see cref="Path"/>, and returns <paramref name="others"/> with the value added. Settings that are
    /// parsed separately, by the code for their configuration section, are skipped.
    /// </summary>
    public abstract SettingValues Read(ISettingSource source, SettingValues others);

    /// <summary>Copies this setting's value from a set of configured values into the running server's settings.</summary>
    internal abstract void Copy(SettingValues from, ServerSettings to);

    /// <summary>Returns an action that restores the parameter's current value.</summary>
    internal abstract Action CaptureUndo(ServerSettings settings);
}

/// <summary>A setting's definition together with the type of its value.</summary>
public sealed class Setting<T> : ConfigParameter
    where T : notnull
{
    private readonly SettingType<T> _type;
    private readonly Func<T> _default;

    internal Setting(string name, SettingType<T> type, Func<T> byDefault, string? path, SettingTraits traits, string? alias)
        : base(name, alias, path, traits) => (_type, _default) = (type, byDefault);

    /// <inheritdoc/>
    public override SettingType Type => _type;

    /// <summary>The setting's default in the engine, which equals Redis's default. On a node, reference.conf overrides it.</summary>
    internal T Default => _default();

    /// <summary>
    /// The getter and setter of the <see cref="ServerSettings"/> property that holds this setting's value; null if there is no such property.
    /// </summary>
    internal (Func<ServerSettings, T> Get, Action<ServerSettings, T> Set)? Property { get; init; }

    /// <inheritdoc/>
    public override string Show(ServerSettings settings) => (settings.RepliesAsRedis8 ? _type.ShowAsRedis8 ?? _type.Show : _type.Show)(settings.Get(this));

    /// <inheritdoc/>
    public override string? Check(string text)
    {
        T value = Default;
        return Parse(text, ref value, asRedis8: false);
    }

    /// <inheritdoc/>
    public override string? Change(ServerSettings settings, string text)
    {
        T value = settings.Get(this);
        if (Is(SettingTraits.OneValue))
        {
            string only = _type.Show(Default);
            return text.Equals(only, StringComparison.OrdinalIgnoreCase)
                ? null
                : Parse(text, ref value, settings.RepliesAsRedis8) ?? $"it is always '{only}' here";
        }

        string? wrong = Parse(text, ref value, settings.RepliesAsRedis8);
        if (wrong is null)
        {
            settings.Set(this, value);
        }

        return wrong;
    }

    /// <inheritdoc/>
    public override SettingValues Read(ISettingSource source, SettingValues others) =>
        Path is not null && _type.Read is { } read ? others.With(this, read(source, Path)) : others;

    internal override void Copy(SettingValues from, ServerSettings to) => to.Set(this, from.Get(this));

    internal override Action CaptureUndo(ServerSettings settings)
    {
        T value = settings.Get(this);
        return () => settings.Set(this, value);
    }

    private string? Parse(string text, ref T value, bool asRedis8)
    {
        string? wrong = _type.Parse(text, ref value);
        return wrong is null || asRedis8 ? wrong : _type.Redis70Error ?? wrong;
    }
}
