using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Client;

/// <summary>A parsed INFO reply.</summary>
public sealed class ParsedInfoReply
{
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    /// <summary>Parses the text of an INFO reply.</summary>
    public ParsedInfoReply(string text)
    {
        string section = "";
        var lines = new List<(string Section, string Name, string Value)>();
        foreach (string line in text.Split("\r\n"))
        {
            int colon = line.IndexOf(':');
            if (line.StartsWith("# ", StringComparison.Ordinal))
            {
                section = line[2..];
            }
            else if (colon > 0 && _values.TryAdd(line[..colon], line[(colon + 1)..]))
            {
                lines.Add((section, line[..colon], line[(colon + 1)..]));
            }
        }
        Lines = lines;
    }

    /// <summary>All lines of the INFO reply, each with its section.</summary>
    public IReadOnlyList<(string Section, string Name, string Value)> Lines { get; }

    /// <summary>The value of an INFO field; empty if the field is missing.</summary>
    public string this[string name] => _values.GetValueOrDefault(name, "");

    /// <summary>The value of an INFO field as a number; 0 if it is not a number.</summary>
    public double Number(string name) => NumberOf(this[name]);

    /// <summary>The value of an INFO field as an integer; null if it is not an integer.</summary>
    public long? Integer(string name) =>
        long.TryParse(this[name], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) ? number : null;

    /// <summary>The address formed by a host field and a port field.</summary>
    public HostPort Address(string host, string port) => new(this[host], (int)Number(port));

    /// <summary>The parts of a value like <c>keys=1,expires=0</c>.</summary>
    public static Dictionary<string, string> Parts(string value) =>
        value.Split(',').Select(part => part.Split('=', 2)).Where(part => part.Length == 2).DistinctBy(part => part[0])
            .ToDictionary(part => part[0], part => part[1], StringComparer.Ordinal);

    /// <summary>Parses a number; <c>ok</c> and <c>up</c> count as 1, other words as 0.</summary>
    public static double NumberOf(string value) =>
        double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? number : value is "ok" or "up" ? 1 : 0;
}
