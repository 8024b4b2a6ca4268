namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// Parses a setting's value in CONFIG SET syntax. Returns Redis's error text, or null on success. When called, <c>value</c> holds the setting's current value.
/// </summary>
internal delegate string? SettingParser<T>(string text, ref T value);

/// <summary>Describes the text format of a setting's values. All setting types are defined in <see cref="SettingTypes"/>.</summary>
public abstract record SettingType
{
    /// <summary>The smallest and largest value that CONFIG SET accepts for a setting that is a number, a size or a duration.</summary>
    public (long Min, long Max) Limits { get; init; } = (long.MinValue, long.MaxValue);

    /// <summary>Converts the text of CONFIG GET into a HOCON value.</summary>
    public Func<string, string> ToHocon { get; init; } = text => text;

    /// <summary>Whether the value is quoted in a redis.conf.</summary>
    public bool IsQuoted { get; init; }

    /// <summary>Whether the value is written with a unit such as mb in a redis.conf.</summary>
    public bool IsSize { get; init; }

    /// <summary>
    /// The error text for an invalid value of the setting when <c>redis-version</c> is 7.0. Needed only if the error of later Redis versions lists more allowed
    /// values.
    /// </summary>
    public string? Redis70Error { get; init; }
}

/// <summary>A <see cref="SettingType"/> together with the functions that parse and format its values.</summary>
/// <param name="Parse">Parses a setting's value from the text of CONFIG SET.</param>
/// <param name="Show">Formats a setting's value for CONFIG GET.</param>
/// <param name="Read">Reads a setting's value from a HOCON path; null if the setting's section reads it in a format of its own.</param>
internal sealed record SettingType<T>(SettingParser<T> Parse, Func<T, string> Show, Func<ISettingSource, string, T>? Read = null) : SettingType
{
    /// <summary>
    /// Formats the setting's value instead of <see cref="Show"/> when <c>redis-version</c> is 8.8; null if both versions use the same format.
    /// </summary>
    public Func<T, string>? ShowAsRedis8 { get; init; }
}
