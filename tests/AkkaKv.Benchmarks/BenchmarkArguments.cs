using System.Globalization;

namespace AkkaKv.Benchmarks;

/// <summary>
/// The command-line options that follow a benchmark's name: <c>--name value</c> and <c>--flag</c>, in any order. <see cref="End"/> rejects those that were not
/// read.
/// </summary>
internal sealed class BenchmarkArguments(ReadOnlySpan<string> arguments, string usage)
{
    private readonly List<string> _left = [.. arguments];

    /// <summary>Consumes a command-line flag, and returns whether it was given.</summary>
    public bool Flag(string name) => _left.Remove(name);

    /// <summary>Consumes a command-line option, and returns its value or the default.</summary>
    /// <exception cref="FormatException">The option has no value.</exception>
    public string Text(string name, string standard)
    {
        var at = _left.IndexOf(name);
        if (at < 0)
        {
            return standard;
        }

        if (at + 1 == _left.Count)
        {
            throw Wrong($"{name} lacks its value.");
        }

        var value = _left[at + 1];
        _left.RemoveRange(at, 2);
        return value;
    }

    /// <summary>The value of an option as a number from 1 to <paramref name="max"/>.</summary>
    /// <exception cref="FormatException">The option's value is not a number in the allowed range.</exception>
    public int Number(string name, int standard, int max = 100_000_000) =>
        Text(name, "") is { Length: > 0 } text ? Parse(text, max) : standard;

    /// <summary>The comma-separated values of an option.</summary>
    public string[] List(string name, string[] standard) => Text(name, "") is { Length: > 0 } text ? text.Split(',') : standard;

    /// <summary>Reads an option whose comma-separated values must be among the allowed choices. Without the option, all choices are returned.</summary>
    /// <exception cref="FormatException">A value of the option is not among the allowed choices.</exception>
    public string[] Choices(string name, string[] all)
    {
        var chosen = List(name, all);
        return chosen.Except(all).FirstOrDefault() is { } unknown ? throw Wrong($"{name}: '{unknown}' is not one of {string.Join(", ", all)}.") : chosen;
    }

    /// <summary>The comma-separated numbers of an option.</summary>
    /// <exception cref="FormatException">A value of the option is not a number from 1 to <paramref name="max"/>.</exception>
    public int[] Numbers(string name, int[] standard, int max = 100_000_000) =>
        Text(name, "") is { Length: > 0 } text ? [.. text.Split(',').Select(item => Parse(item, max))] : standard;

    /// <summary>Checks that every argument has been read.</summary>
    /// <exception cref="FormatException">An unknown command-line argument remains.</exception>
    public void End()
    {
        if (_left.Count > 0)
        {
            throw Wrong($"{_left[0]} is unknown.");
        }
    }

    /// <summary>Creates the exception for an invalid argument.</summary>
    public FormatException Wrong(string what) => new($"{what}\n{usage}");

    private int Parse(string text, int max) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 && number <= max
            ? number
            : throw Wrong($"'{text}' is no number from 1 to {max}.");
}
