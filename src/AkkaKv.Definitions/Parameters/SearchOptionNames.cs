namespace AkkaKv.Definitions.Parameters;

/// <summary>The older names of the <c>search-*</c> parameters, which FT.CONFIG and the line <c>loadmodule</c> use.</summary>
public static class SearchOptionNames
{
    private const string Prefix = "search-";

    /// <summary>The names that are not the parameter's in upper case with underscores.</summary>
    private static readonly string[] Irregular =
    [
        "EXTLOAD", "NOGC", "MINPREFIX", "MINSTEMLEN", "FORKGC_SLEEP_BEFORE_EXIT", "MAXDOCTABLESIZE", "MAXSEARCHRESULTS", "MAXAGGREGATERESULTS", "MAXEXPANSIONS",
        "MAXPREFIXEXPANSIONS", "FRISOINI", "GCSCANSIZE", "SEARCH_THREADS", "SEARCH_IO_THREADS",
    ];

    /// <summary>Each name with its parameter.</summary>
    public static IReadOnlyList<(string Name, ConfigParameter Parameter)> All { get; } =
    [
        .. ConfigTable.All.Where(row => row.Name.StartsWith(Prefix, StringComparison.Ordinal))
            .SelectMany(row => new[] { row.Name, row.Alias }.OfType<string>().Select(name => (OlderNameOf(name), row))),
    ];

    /// <summary>The parameter with this older name, in any case; null if there is none.</summary>
    public static ConfigParameter? Find(string name) => ConfigTable.All.FirstOrDefault(row => IsNamed(row.Name, name) || IsNamed(row.Alias ?? "", name));

    private static string OlderNameOf(string parameter) =>
        Array.Find(Irregular, name => IsNamed(parameter, name)) ?? parameter[Prefix.Length..].Replace('-', '_').ToUpperInvariant();

    /// <summary>An older name is spelled like its parameter, apart from the separators and mostly the prefix.</summary>
    private static bool IsNamed(string parameter, string name) => parameter.StartsWith(Prefix, StringComparison.Ordinal) && name.Length < 2 * parameter.Length
        && (Letters(parameter[Prefix.Length..]) == Letters(name) || Letters(parameter) == Letters(name));

    private static string Letters(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit).Select(char.ToUpperInvariant));
}
