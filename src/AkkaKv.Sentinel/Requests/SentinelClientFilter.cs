using System.Globalization;
using AkkaKv.Definitions.Access;

namespace AkkaKv.Sentinel.Requests;

/// <summary>
/// Parses the filter arguments of a sentinel's CLIENT LIST and CLIENT KILL, which select client connections. Invalid arguments get the same errors as in Redis.
/// </summary>
public static class SentinelClientFilter
{
    private const string Syntax = "ERR syntax error";

    /// <summary>Parses the filter of CLIENT LIST [TYPE type | ID id…]. Returns the error text, or null if the arguments are valid.</summary>
    public static string? ForList(SentinelArguments request, out Func<SentinelSession, bool> matches)
    {
        matches = _ => true;
        if (request.Count == 2)
        {
            return null;
        }

        if (request.Count == 4 && request.Is(2, "type"))
        {
            return OfType(request[3], out matches);
        }

        if (request.Count < 4 || !request.Is(2, "id"))
        {
            return Syntax;
        }

        var ids = new HashSet<long>();
        for (var index = 3; index < request.Count; index++)
        {
            if (!request.TryNumber(index, out var id))
            {
                return "ERR Invalid client ID";
            }

            ids.Add(id);
        }
        matches = session => ids.Contains(session.Id);
        return null;
    }

    /// <summary>
    /// Parses CLIENT KILL's filters ID, ADDR, LADDR, TYPE, USER and SKIPME, which must all match. Returns the error text, or null if the arguments are valid.
    /// </summary>
    public static string? ForKill(SentinelArguments request, SentinelSession killer, LocalCommandAccessControl users, out Func<SentinelSession, bool> matches)
    {
        var conditions = new List<Func<SentinelSession, bool>>();
        var skipsMe = true;
        matches = session => conditions.TrueForAll(condition => condition(session)) && !(skipsMe && session == killer);
        if (request.Count % 2 != 0)
        {
            return Syntax;
        }

        for (var index = 2; index + 1 < request.Count; index += 2)
        {
            var value = request[index + 1];
            switch (request[index].ToLowerInvariant())
            {
                case "id" when long.TryParse(value, CultureInfo.InvariantCulture, out var id):
                    conditions.Add(session => session.Id == id);
                    break;
                case "addr":
                    conditions.Add(session => session.Address == value);
                    break;
                case "laddr":
                    conditions.Add(session => session.LocalAddress == value);
                    break;
                case "type":
                    if (OfType(value, out var isOfType) is { } error)
                    {
                        return error;
                    }

                    conditions.Add(isOfType);
                    break;
                case "user" when !users.Has(value):
                    return $"ERR No such user '{value}'";
                case "user":
                    conditions.Add(session => session.User == value);
                    break;
                case "skipme" when value.ToLowerInvariant() is "yes" or "no":
                    skipsMe = value.Length == 3;
                    break;
                default:
                    return Syntax;
            }
        }
        return null;
    }

    private static string? OfType(string type, out Func<SentinelSession, bool> matches)
    {
        var lowered = type.ToLowerInvariant();
        // The client types "master" and "replica" are accepted but match nothing, because a sentinel has no such clients.
        matches = session => lowered == (session.IsSubscribed ? "pubsub" : "normal");
        return lowered is "normal" or "pubsub" or "master" or "slave" or "replica" ? null : $"ERR Unknown client type '{type}'";
    }
}
