namespace AkkaKv.Commands.Parameters;

/// <summary>Reads a value as CONFIG SET takes it; returns what is wrong in Redis's words, or null. The value comes in as the one in force.</summary>
internal delegate string? SettingParser<T>(string text, ref T value);

/// <summary>How the values of a setting are written. <see cref="SettingTypes"/> has all types.</summary>
public abstract record SettingType
{
    /// <summary>The smallest and the largest value of a number, a size or a duration, as CONFIG SET takes them.</summary>
    public (long Min, long Max) Limits { get; init; } = (long.MinValue, long.MaxValue);

    /// <summary>Turns what CONFIG GET shows into the text of a HOCON setting.</summary>
    public Func<string, string> ToHocon { get; init; } = text => text;

    /// <summary>Whether a redis.conf has it in quotes.</summary>
    public bool IsQuoted { get; init; }

    /// <summary>Whether a redis.conf has it with a unit such as mb.</summary>
    public bool IsSize { get; init; }

    /// <summary>The reason for refusing a value at <c>redis-version</c> 7.0, if later versions list more choices in it.</summary>
    public string? RefusalOfRedis70 { get; init; }
}

/// <summary>A <see cref="SettingType"/> with its conversions.</summary>
/// <param name="Parse">From the text of CONFIG SET.</param>
/// <param name="Show">To the text of CONFIG GET.</param>
/// <param name="Read">From a path in HOCON; null if the setting's section reads it in a form of its own.</param>
internal sealed record SettingType<T>(SettingParser<T> Parse, Func<T, string> Show, Func<ISettingSource, string, T>? Read = null) : SettingType
{
    /// <summary>Takes the place of <see cref="Show"/> at redis-version 8.8; null if the text is the same.</summary>
    public Func<T, string>? ShowAsRedis8 { get; init; }
}
