namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// Validates <c>proc-title-template</c>, the template for Redis's process title. Variables are in braces, and two opening braces are a literal brace.
/// </summary>
internal static class ProcessTitle
{
    private const string InvalidTemplateError = "template format is invalid or contains unknown variables";

    /// <summary>
    /// The variables allowed in <c>proc-title-template</c>. The value is true for those that expand to an empty string while Redis validates a template.
    /// </summary>
    private static readonly Dictionary<string, bool> Variables = new(StringComparer.Ordinal)
    {
        ["title"] = true,
        ["server-mode"] = true,
        ["unixsocket"] = true,
        ["listen-addr"] = false,
        ["port"] = false,
        ["tls-port"] = false,
        ["config-file"] = false,
    };

    /// <summary>Validates a value of <c>proc-title-template</c>. Returns Redis's error text, or null.</summary>
    public static string? Check(string template)
    {
        string title = template.Replace("{{", "(", StringComparison.Ordinal);
        for (int open = title.IndexOf('{'); open >= 0; open = title.IndexOf('{'))
        {
            int close = title.IndexOf('}', open);
            if (close < 0 || !Variables.TryGetValue(title[(open + 1)..close], out bool isEmpty))
            {
                return InvalidTemplateError;
            }

            title = $"{title[..open]}{(isEmpty ? "" : "x")}{title[(close + 1)..]}";
        }

        return title.Trim(' ').Length == 0 ? InvalidTemplateError : null;
    }
}
