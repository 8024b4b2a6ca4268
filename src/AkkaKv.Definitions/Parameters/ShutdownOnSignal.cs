namespace AkkaKv.Definitions.Parameters;

/// <summary>The <c>shutdown-on-sigterm</c> and <c>shutdown-on-sigint</c> parameters: the SHUTDOWN options that apply when the signal arrives.</summary>
public static class ShutdownOnSignal
{
    internal const string Default = "default";

    internal static readonly SettingType<string> Type = new(Parse, text => text);

    private static readonly string[] WordsOfRedis = [Default, "save", "nosave", "now", "force"];

    /// <summary>
    /// All shutdown options, including Valkey's <c>safe</c> and <c>failover</c>, in the order in which CONFIG GET lists them. <c>failover</c> has no effect,
    /// because a master in a cluster always hands over its role before it stops.
    /// </summary>
    private static readonly string[] Words = [.. WordsOfRedis, "safe", "failover"];

    /// <summary>The shutdown options currently configured for a signal.</summary>
    /// <param name="settings">The server's settings.</param>
    /// <param name="isInterrupt">True if the signal is SIGINT, false if it is SIGTERM.</param>
    public static ShutdownOptions Of(ServerSettings settings, bool isInterrupt)
    {
        string[] words = WordsFor(settings, isInterrupt);
        bool? save = words.Contains("save") ? true : words.Contains("nosave") ? false : null;
        return new ShutdownOptions(save, words.Contains("now"), words.Contains("force"), Abort: false);
    }

    /// <summary>
    /// Whether the shutdown options for SIGTERM or SIGINT include <c>safe</c>, which keeps the signal from stopping a master that still owns slots. The
    /// parameters are the same as for <see cref="Of"/>.
    /// </summary>
    public static bool IsSafe(ServerSettings settings, bool isInterrupt) => WordsFor(settings, isInterrupt).Contains("safe");

    private static string[] WordsFor(ServerSettings settings, bool isInterrupt) =>
        settings.Get(isInterrupt ? Setting.ShutdownOnSigint : Setting.ShutdownOnSigterm).Split(' ');

    private static string? Parse(string text, ref string value)
    {
        string[] words = text.ToLowerInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0 || words.Except(Words).Any())
        {
            return SettingTypes.NotOneOf(WordsOfRedis);
        }

        if (words.Contains("save") && words.Contains("nosave"))
        {
            return "shutdown options SAVE and NOSAVE can't be used simultaneously";
        }

        string[] meant = [.. Words.Intersect(words).Except([Default])];
        value = meant.Length == 0 ? Default : string.Join(' ', meant);
        return null;
    }
}

/// <summary>The options of SHUTDOWN.</summary>
/// <param name="Save">Whether to save a snapshot before shutting down; null means only if saving is configured.</param>
/// <param name="Now">Whether to shut down without waiting for lagging replicas.</param>
/// <param name="Force">Shut down even if saving fails.</param>
/// <param name="Abort">Cancel a pending shutdown.</param>
public sealed record ShutdownOptions(bool? Save, bool Now, bool Force, bool Abort)
{
    /// <summary>Whether the shutdown kills a running script, whose partial writes no client may see.</summary>
    public bool KillsScript { get; init; }

    /// <summary>Whether only the data node stops, and starts again from its files.</summary>
    public bool Restarts { get; init; }
}
