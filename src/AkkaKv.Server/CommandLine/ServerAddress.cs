using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using AkkaKv.Protocol;

namespace AkkaKv.Server.CommandLine;

/// <summary>A server's address on a command line: <c>host</c>, <c>host:port</c>, or <c>redis[s]://[[user:]password@]host[:port][/database]</c>.</summary>
/// <param name="Endpoint">The host and the port.</param>
/// <param name="IsTls">Whether the address begins with <c>rediss://</c>.</param>
/// <param name="User">The URL's user; null if it has none.</param>
/// <param name="Password">The URL's password; null if it has none.</param>
/// <param name="Database">The URL's database; null if it has none.</param>
internal sealed record ServerAddress(HostPort Endpoint, bool IsTls = false, string? User = null, string? Password = null, int? Database = null)
{
    /// <summary>The environment variable that holds the password, the same as for redis-cli. A command line is visible in the process list.</summary>
    public const string PasswordVariable = "REDISCLI_AUTH";

    /// <summary>The accepted forms, for help texts and errors. An error never repeats the address, because a URL may hold a password.</summary>
    public const string Forms = "HOST, HOST:PORT, or a redis:// or rediss:// URL";

    private const int DefaultPort = 6379;

    /// <summary>The address that is used when none is given.</summary>
    public static ServerAddress Default { get; } = new(new HostPort("127.0.0.1", DefaultPort));

    /// <summary>Reads an address in any of its forms.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out ServerAddress? address)
    {
        address = text.Split("://", 2) switch
        {
            [var scheme, var rest] when scheme.ToLowerInvariant() is "redis" or "rediss" => ParseUrl(rest, isTls: scheme.Length == "rediss".Length),
            _ => ParseEndpoint(text) is { } endpoint ? new ServerAddress(endpoint) : null,
        };
        return address is not null;
    }

    /// <summary>The password to log in with: that of an option, else the URL's, else that of <see cref="PasswordVariable"/>. Empty if there is none.</summary>
    public string ChoosePassword(string? ofOption) => ofOption ?? Password ?? Environment.GetEnvironmentVariable(PasswordVariable) ?? "";

    /// <summary>The words of the login command; empty if there is no login. The arguments come from options, and take precedence over the URL.</summary>
    public string[] CreateLogin(string? user = null, string? password = null) => (user ?? User, ChoosePassword(password)) switch
    {
        ({ } name, var chosen) => ["AUTH", name, chosen],
        (_, "") => [],
        (_, var chosen) => ["AUTH", chosen],
    };

    /// <summary>Returns only host and port, so that printing an address never reveals a password.</summary>
    public override string ToString() => Endpoint.ToString();

    /// <summary>Does not use <see cref="Uri"/>, which refuses the <c>/</c> and <c>@</c> that generated passwords often contain.</summary>
    private static ServerAddress? ParseUrl(string text, bool isTls)
    {
        var loginEnd = text.LastIndexOf('@');
        var place = text[(loginEnd + 1)..].Split('/', 2);
        int? database = null;
        if (place is [_, { Length: > 0 } path])
        {
            if (!int.TryParse(path, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                return null;
            }

            database = number;
        }

        // As in redis-cli, a login without a colon is a password, and the host may be left out.
        var login = text[..Math.Max(loginEnd, 0)].Split(':', 2);
        var host = place[0] is "" or [':', ..] ? Default.Endpoint.Host + place[0] : place[0];
        return ParseEndpoint(host) is { } endpoint
            ? new ServerAddress(endpoint, isTls, login.Length == 2 ? Unescape(login[0]) : null, Unescape(login[^1]), database)
            : null;

        static string? Unescape(string part) => part.Length == 0 ? null : Uri.UnescapeDataString(part);
    }

    private static HostPort? ParseEndpoint(string text)
    {
        if (text.AsSpan().ContainsAny("@/?#"))
        {
            return null;
        }

        if (HostPort.TryParse(text, out var endpoint))
        {
            return endpoint;
        }

        // A port can follow an IPv6 address only after brackets, so without them the whole text is the address.
        if (text.Contains(':') && !text.StartsWith('[') && IPAddress.TryParse(text, out _))
        {
            return new HostPort(text, DefaultPort);
        }

        // A number is a port without its host, which the system would take for an IPv4 address. A leading dash is a mistyped option.
        var isHost = text is ['[', .., ']']
            ? IPAddress.TryParse(text[1..^1], out _)
            : !text.All(char.IsAsciiDigit) && text[0] != '-' && text.All(letter => char.IsLetterOrDigit(letter) || letter is '.' or '-' or '_');
        return isHost ? new HostPort(text.Trim('[', ']'), DefaultPort) : null;
    }
}
