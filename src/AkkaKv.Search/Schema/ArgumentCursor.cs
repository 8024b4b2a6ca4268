using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search.Documents;

namespace AkkaKv.Search.Schema;

/// <summary>Reads a search command's arguments from left to right. A missing or invalid value is rejected with Redis's error text.</summary>
internal sealed class ArgumentCursor(RequestArguments arguments, int position)
{
    /// <summary>The index of the next argument.</summary>
    public int Position { get; private set; } = position;

    /// <summary>How many arguments are left.</summary>
    public int Remaining => arguments.Count - Position;

    /// <summary>The next argument, truncated for quoting in an error message.</summary>
    public string Shown => SearchErrors.Show(arguments[Position]);

    /// <summary>Whether there is a next argument, and it is a number.</summary>
    public bool IsNumber => Remaining > 0 && SearchNumberFormat.TryParse(arguments[Position], out _);

    /// <summary>The error for a bad value of <paramref name="option"/>.</summary>
    public static SearchException Bad(string option, string reason) => new($"Bad arguments for {option}: {reason}");

    /// <summary>Whether the next argument, or the one <paramref name="ahead"/> positions after it, is <paramref name="word"/> in any case.</summary>
    public bool Is(string word, int ahead = 0) => ahead < Remaining && Ascii.EqualsIgnoreCase(arguments[Position + ahead], word);

    /// <summary>Passes over the next argument if it is <paramref name="word"/>.</summary>
    public bool Accept(string word)
    {
        bool matches = Is(word);
        Position += matches ? 1 : 0;
        return matches;
    }

    /// <summary>Passes over the next argument if it is one of <paramref name="words"/>, and returns that word.</summary>
    public string? AcceptAny(params ReadOnlySpan<string> words)
    {
        foreach (string word in words)
        {
            if (Accept(word))
            {
                return word;
            }
        }

        return null;
    }

    /// <summary>Consumes the next argument as the value of an option.</summary>
    public ReadOnlySpan<byte> Read(string option) =>
        Remaining > 0 ? arguments[Position++] : throw Bad(option, "Expected an argument, but none provided");

    /// <summary>Reads a name, path or expression argument, with one character for each byte.</summary>
    public string ReadText(string option)
    {
        ReadOnlySpan<byte> text = Read(option);
        return text.Length <= SchemaLimits.TextLengthMax
            ? Encoding.Latin1.GetString(text)
            : throw Bad(option, $"Value is limited to {SchemaLimits.TextLengthMax} bytes");
    }

    /// <summary>Reads an integer argument between two inclusive bounds.</summary>
    public long ReadInteger(string option, long min, long max)
    {
        double value = ReadNumber(option, min, double.MaxValue);
        return !double.IsInteger(value) ? throw Bad(option, "Could not convert argument to expected type")
            : value > max ? throw Bad(option, $"Value is outside acceptable bounds (at most {max})")
            : (long)value;
    }

    /// <summary>Reads a numeric argument between two inclusive bounds.</summary>
    public double ReadNumber(string option, double min, double max) =>
        !SearchNumberFormat.TryParse(Read(option), out double value) ? throw Bad(option, "Could not convert argument to expected type")
        : value < min || value > max ? throw Bad(option, "Value is outside acceptable bounds")
        : value;

    /// <summary>Reads a count argument, and checks that as many arguments follow.</summary>
    public int ReadCount(string option, int max)
    {
        int count = (int)ReadInteger(option, 0, max);
        return count <= Remaining ? count : throw Bad(option, "Expected an argument, but none provided");
    }

    /// <summary>Reads a count argument, followed by that many string arguments.</summary>
    public string[] ReadTexts(string option, int max) => [.. Enumerable.Range(0, ReadCount(option, max)).Select(_ => ReadText(option))];
}
