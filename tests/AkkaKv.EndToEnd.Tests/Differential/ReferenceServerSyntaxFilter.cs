using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Keeps generated requests within the syntax of the server being compared with. AkkaKv accepts the commands and options of all Redis and Valkey versions, so
/// replies to other requests would differ.
/// </summary>
internal static class ReferenceServerSyntaxFilter
{
    /// <summary>Whether the given Redis version supports the request's command and options, according to the "since" versions in the command table.</summary>
    public static bool IsKnown(RedisVersion version, string[] request)
    {
        CommandRow? row = CommandTable.Default.FindServed(Encoding.ASCII.GetBytes(request[0].ToLowerInvariant()));
        return row is { Module: null } && !IsNewer(row.Since, version)
            && !NewerTokens(row.Arguments, version).Intersect(request.Skip(1), StringComparer.OrdinalIgnoreCase).Any();
    }

    /// <summary>Whether a command or option introduced in version <paramref name="since"/> is too new for the given Redis version.</summary>
    public static bool IsNewer(string since, RedisVersion version) => Version.TryParse(since, out Version? first) && first > Version.Parse(version.Number());

    /// <summary>
    /// Rewrites a generated command that accidentally uses syntax of another Redis or Valkey version, or that would trigger a known bug in the compared server.
    /// </summary>
    public static void Adapt(ReferenceServer peer, List<byte[]> arguments)
    {
        string name = Encoding.Latin1.GetString(arguments[0]).ToUpperInvariant();
        if (name is "ZRANK" or "ZREVRANK" && arguments.Count > 3 && peer == ReferenceServer.Redis70)
        {
            // Drop the extra arguments of ZRANK and ZREVRANK. Redis 7.0 refuses them with an arity error, which also aborts a transaction.
            arguments.RemoveRange(3, arguments.Count - 3);
        }
        else if (name == "BITCOUNT" && arguments.Count == 3 && (peer == ReferenceServer.Redis70 || peer == ReferenceServer.Valkey))
        {
            // Give BITCOUNT an end argument. AkkaKv accepts Valkey's start without an end at 7.0, and refuses it at 8.8.
            arguments.Add("-1"u8.ToArray());
        }
        else if (name == "LSET" && arguments.Count > 2 && peer != ReferenceServer.Redis70 && DecimalNumber.TryParse(arguments[2], out long index)
            && index != (int)index)
        {
            // Replace an LSET index that does not fit in 32 bits. Redis 8 and Valkey truncate it and overwrite the wrong element, while AkkaKv refuses it as
            // out of range.
            arguments[2] = "2147483647"u8.ToArray();
        }
        else if (peer == ReferenceServer.Valkey && (name.StartsWith("GEO", StringComparison.Ordinal) || name == "ZADD"))
        {
            // Valkey reads no hexadecimal doubles.
            arguments.RemoveAll(argument => argument.AsSpan().StartsWith("0x"u8));
        }
    }

    private static IEnumerable<string> NewerTokens(IEnumerable<CommandArgument> arguments, RedisVersion version) =>
        arguments.SelectMany(argument => IsNewer(argument.Since, version) ? Tokens(argument) : NewerTokens(argument.Parts, version));

    private static IEnumerable<string> Tokens(CommandArgument argument) => argument.Token is { } token ? [token] : argument.Parts.SelectMany(Tokens);
}
