using System.Globalization;

namespace AkkaKv.Definitions.Parameters;

/// <summary>How much unsent output a class of clients may have.</summary>
/// <param name="HardBytes">The unsent bytes above which a client's connection is closed at once; 0 for no limit.</param>
/// <param name="SoftBytes">The unsent bytes above which a client's connection is closed after <paramref name="SoftSeconds"/>; 0 for no limit.</param>
/// <param name="SoftSeconds">How long the soft limit may be exceeded.</param>
public readonly record struct ClientOutputLimit(long HardBytes, long SoftBytes, int SoftSeconds);

/// <summary>The <c>client-output-buffer-limit</c> parameter: a limit for each class of clients.</summary>
public static class ClientOutputLimits
{
    /// <summary>Redis's default value of <c>client-output-buffer-limit</c>.</summary>
    public const string Default = "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60";

    /// <summary>Redis's error for a <c>client-output-buffer-limit</c> value whose words do not come in groups of four.</summary>
    public const string WrongCount = "Wrong number of arguments in buffer limit configuration.";

    /// <summary>
    /// Parses and formats <c>client-output-buffer-limit</c> as one string. In the HOCON configuration the same limits form a section, which is read with the
    /// gateway's settings.
    /// </summary>
    internal static readonly SettingType<string> Type = new(Parse, text => text);

    private static readonly string[] Classes = ["normal", "slave", "pubsub"];

    /// <summary>The limit of <paramref name="clientClass"/> (<c>normal</c>, <c>slave</c> or <c>pubsub</c>) in the settings.</summary>
    public static ClientOutputLimit Of(ServerSettings settings, string clientClass)
    {
        string[] words = settings.Get(Setting.ClientOutputBufferLimit).Split(' ');
        int index = Array.IndexOf(words, clientClass);
        return new ClientOutputLimit(Number(words[index + 1]), Number(words[index + 2]), (int)Number(words[index + 3]));
    }

    private static string? Parse(string text, ref string value)
    {
        string[] words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length % 4 != 0)
        {
            return WrongCount;
        }

        string[] current = value.Split(' ');
        for (int i = 0; i < words.Length; i += 4)
        {
            string clientClass = words[i].Equals("replica", StringComparison.OrdinalIgnoreCase) ? "slave" : words[i].ToLowerInvariant();
            if (!Classes.Contains(clientClass))
            {
                return "Invalid client class specified in buffer limit configuration.";
            }

            if (!MemorySize.TryParse(words[i + 1], out long hard) || !MemorySize.TryParse(words[i + 2], out long soft)
                || !int.TryParse(words[i + 3], NumberStyles.None, CultureInfo.InvariantCulture, out int seconds))
            {
                return "Error in hard, soft or soft_seconds setting in buffer limit configuration.";
            }

            int at = Array.IndexOf(current, clientClass);
            current[at + 1] = hard.ToString(CultureInfo.InvariantCulture);
            current[at + 2] = soft.ToString(CultureInfo.InvariantCulture);
            current[at + 3] = seconds.ToString(CultureInfo.InvariantCulture);
        }

        value = string.Join(' ', current);
        return null;
    }

    private static long Number(string word) => long.Parse(word, CultureInfo.InvariantCulture);
}
