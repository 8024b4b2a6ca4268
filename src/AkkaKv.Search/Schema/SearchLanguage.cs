namespace AkkaKv.Search.Schema;

/// <summary>The languages that are served. The names are those of LANGUAGE.</summary>
public enum SearchLanguage : byte
{
    English,
    Arabic,
    Armenian,
    Basque,
    Catalan,
    Danish,
    Dutch,
    Finnish,
    French,
    German,
    Greek,
    Hindi,
    Hungarian,
    Indonesian,
    Irish,
    Italian,
    Malay,
    Norwegian,
    Portuguese,
    Romanian,
    Russian,
    Spanish,
    Swedish,
    Tagalog,
    Turkish,
}

/// <summary>Converts between languages and their names.</summary>
internal static class SearchLanguages
{
    private static readonly string[] Names = [.. Enum.GetNames<SearchLanguage>().Select(name => name.ToLowerInvariant())];
    private static readonly string[] OnlyInRedis = ["chinese", "lithuanian", "nepali", "serbian", "tamil", "yiddish"];

    public static string NameOf(SearchLanguage language) => Names[(int)language];

    /// <summary>The language with this name, in any case; null if there is none.</summary>
    public static SearchLanguage? Find(ReadOnlySpan<byte> name)
    {
        for (int i = 0; i < Names.Length; i++)
        {
            if (System.Text.Ascii.EqualsIgnoreCase(name, Names[i]))
            {
                return (SearchLanguage)i;
            }
        }

        return null;
    }

    /// <summary>Reads the value of LANGUAGE. Redis words the error for an unknown one differently from command to command.</summary>
    public static SearchLanguage Read(ArgumentCursor cursor, string unknown) => cursor.AcceptAny(OnlyInRedis) is { } name
        ? throw SearchErrors.NotSupported($"LANGUAGE {name}")
        : Find(cursor.Read("LANGUAGE")) ?? throw new SearchException(unknown);
}
