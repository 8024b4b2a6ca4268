using System.Globalization;

namespace AkkaKv.Protocol;

/// <summary>Formats counts for messages that people read.</summary>
public static class Plural
{
    /// <summary>Formats a count with a noun whose plural ends in s: <c>1 slot</c>, <c>2 slots</c>.</summary>
    public static string Of(long count, string noun) => string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{(count == 1 ? "" : "s")}");
}
