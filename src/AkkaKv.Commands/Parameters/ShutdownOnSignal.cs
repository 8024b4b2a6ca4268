using AkkaKv.Commands.Host;

namespace AkkaKv.Commands.Parameters;

/// <summary>The <c>shutdown-on-sigterm</c> and <c>shutdown-on-sigint</c> parameters: what a signal to end means, in the words of SHUTDOWN.</summary>
public static class ShutdownOnSignal
{
    internal const string Default = "default";

    internal static readonly SettingType<string> Type = new(Parse, text => text);

    /// <summary>In the order in which CONFIG GET shows them.</summary>
    private static readonly string[] Words = [Default, "save", "nosave", "now", "force"];

    /// <summary>What the signal means now.</summary>
    /// <param name="settings">The server's.</param>
    /// <param name="isInterrupt">SIGINT; else SIGTERM.</param>
    public static ShutdownOptions Of(ServerSettings settings, bool isInterrupt)
    {
        string[] words = settings.Get(isInterrupt ? Setting.ShutdownOnSigint : Setting.ShutdownOnSigterm).Split(' ');
        bool? save = words.Contains("save") ? true : words.Contains("nosave") ? false : null;
        return new ShutdownOptions(save, words.Contains("now"), words.Contains("force"), Abort: false);
    }

    private static string? Parse(string text, ref string value)
    {
        string[] words = text.ToLowerInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0 || words.Except(Words).Any())
        {
            return "argument(s) must be one of the following: " + string.Join(", ", Words);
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
