using System.Net.Sockets;
using System.Text.RegularExpressions;
using AkkaKv.Commands.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>What came of a start: an end with its words, or a server with its parameters.</summary>
/// <param name="Code">What the process answered at its end; null: it serves.</param>
/// <param name="Said">All that it had written by then.</param>
/// <param name="Parameters">What CONFIG GET shows, and the users; empty: it does not serve.</param>
internal sealed record StartOutcome(int? Code, string Said, IReadOnlyDictionary<string, string> Parameters);

/// <summary>A redis-server and our executable, started with the same file and options: what each makes of them, and what differs.</summary>
internal static class RedisSideBySide
{
    /// <summary>The name under which the users are compared, beside the parameters.</summary>
    private const string Users = "ACL LIST";

    /// <summary>What is always so here, what a process of Redis says of itself, what is not printed, and what each has for itself; the rest must be equal.</summary>
    private static readonly HashSet<string> OwnValues =
    [
        .. ConfigTable.All.Where(parameter => parameter.Is(SettingTraits.OneValue) || parameter.Is(SettingTraits.Secret)).Select(parameter => parameter.Name),
        "crash-log-enabled", "crash-memcheck-enabled", "disable-thp", "replica-lazy-flush", "slave-lazy-flush", "sanitize-dump-payload", "set-proc-title", "port", "dir",
    ];

    /// <summary>Starts a server, waits until it serves or has ended, and ends it.</summary>
    /// <param name="start">Starts it.</param>
    /// <param name="port">Its port.</param>
    /// <param name="login">User and password, or a password; nothing: nobody asks for one.</param>
    public static async Task<StartOutcome> StartAsync(Func<TestProcess> start, int port, params string[] login)
    {
        using TestProcess server = start();
        server.Input.Close();
        return await Eventually.ResultAsync("the server serves, or has ended", async () =>
        {
            if (server.HasEnded)
                return new StartOutcome(await server.EndAsync(), server.Output, new Dictionary<string, string>());
            try
            {
                using RespConnection client = await RespConnection.OpenAsync(port);
                if (login.Length > 0)
                    await client.CallAsync(["AUTH", .. login]);
                RespValue reply = await client.CallAsync("CONFIG", "GET", "*");
                if (reply.Items is not { Count: > 0 } items)
                    throw new InvalidDataException(reply.Text);
                var parameters = new SortedDictionary<string, string>(items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1].Text), StringComparer.Ordinal)
                {
                    [Users] = string.Join('\n', (await client.CallAsync("ACL", "LIST")).Items.Select(user => user.Text).Order(StringComparer.Ordinal)),
                };
                return new StartOutcome(null, server.Output, parameters);
            }
            catch (SocketException)
            {
                return null;
            }
        });
    }

    /// <summary>What differs, a line each; nothing: all is as it is there.</summary>
    /// <param name="theirs">What came of the redis-server.</param>
    /// <param name="ours">What came of ours.</param>
    public static IEnumerable<string> Differences(StartOutcome theirs, StartOutcome ours)
    {
        if (theirs.Code != ours.Code)
            return [$"it ends with {Show(ours)}\ninstead of {Show(theirs)}"];
        if (theirs.Code is not null)
            return SaysTheSame(theirs.Said, ours.Said) ? [] : [$"it says {ours.Said}\ninstead of {theirs.Said}"];
        return theirs.Parameters.Keys.Except(OwnValues)
            .Where(name => theirs.Parameters.GetValueOrDefault(name) != ours.Parameters.GetValueOrDefault(name))
            .Select(name => $"{name}: '{ours.Parameters.GetValueOrDefault(name)}' instead of '{theirs.Parameters.GetValueOrDefault(name)}'");
    }

    /// <summary>Whether ours refuses in the words of redis-server. What we add explains more, and secrets are not repeated; the lines of a log, which have a number and a time, do not count.</summary>
    public static bool SaysTheSame(string theirs, string ours)
    {
        string[] expected = Words(theirs);
        string[] found = Words(ours);
        return found.Length >= expected.Length && expected.Zip(found).All(pair => pair.First == pair.Second || (pair.First.StartsWith(">>> '", StringComparison.Ordinal) && pair.Second.EndsWith(" ********'", StringComparison.Ordinal)));
    }

    /// <summary>Without the word that Redis names in a wrong user: it is another one than the wrong one, and may be the password.</summary>
    private static string[] Words(string text) =>
        [.. text.Split('\n').Where(line => line.Length > 0 && !char.IsAsciiDigit(line[0])).Select(line => Regex.Replace(line, "^(Error in user declaration) '.*?'", "$1"))];

    private static string Show(StartOutcome outcome) => outcome.Code is { } code ? $"{code}: {outcome.Said}" : "a server that serves";
}
