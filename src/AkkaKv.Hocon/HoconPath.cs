using System.Text;

namespace AkkaKv.Hocon;

/// <summary>Splits and quotes HOCON paths, whose keys are separated by dots and may be quoted.</summary>
internal static class HoconPath
{
    /// <summary>Splits <c>a."b.c".d</c> into its three keys.</summary>
    public static List<string> Split(string path)
    {
        var keys = new List<string>();
        var key = new StringBuilder();
        var quoted = false;
        foreach (var c in path)
        {
            if (c == '"')
            {
                quoted = !quoted;
            }
            else if (c == '.' && !quoted)
            {
                Take();
            }
            else
            {
                key.Append(c);
            }
        }
        Take();
        return keys;

        void Take()
        {
            keys.Add(key.ToString());
            key.Clear();
        }
    }

    /// <summary>Writes a key as HOCON: quoted if it is not a plain word.</summary>
    public static string Quote(string key) =>
        key.Length > 0 && key.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_') ? key : HoconText.Quote(key);
}
