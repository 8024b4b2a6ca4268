using System.Globalization;

namespace AkkaKv.Definitions.Parameters;

/// <summary>A rule for automatic snapshots: save when both a time and a number of changes are reached.</summary>
/// <param name="Seconds">Seconds since the last save, 1 or more.</param>
/// <param name="Changes">Changes since the last save, 0 or more.</param>
public readonly record struct SavePoint(long Seconds, long Changes);

/// <summary>The <c>save</c> parameter: pairs of seconds and changes. Empty disables automatic snapshots.</summary>
public static class SavePoints
{
    /// <summary>Validates a value of the <c>save</c> parameter. Returns Redis's error text, or null.</summary>
    public static string? Check(string text) => TryParse(text, out _) ? null : "Invalid save parameters";

    /// <summary>Parses the <c>save</c> parameter's space-separated pairs of numbers; false if the text is invalid.</summary>
    public static bool TryParse(string text, out IReadOnlyList<SavePoint> points)
    {
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var read = new List<SavePoint>();
        points = read;
        if (words.Length % 2 != 0)
        {
            return false;
        }

        for (int i = 0; i < words.Length; i += 2)
        {
            if (!long.TryParse(words[i], NumberStyles.None, CultureInfo.InvariantCulture, out long seconds) || seconds == 0
                || !long.TryParse(words[i + 1], NumberStyles.None, CultureInfo.InvariantCulture, out long changes))
            {
                return false;
            }

            read.Add(new SavePoint(seconds, changes));
        }

        return true;
    }
}
