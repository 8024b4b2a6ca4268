using System.Net.Sockets;
using System.Text.RegularExpressions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>The result of starting a server: its exit code and output, or its parameters if it is running.</summary>
/// <param name="Code">The exit code; null if the server is running.</param>
/// <param name="Said">The server's output so far.</param>
/// <param name="Parameters">The server's CONFIG GET values and its users; empty if it is not serving.</param>
internal sealed record ServerStartResult(int? Code, string Said, IReadOnlyDictionary<string, string> Parameters);

/// <summary>Starts redis-server and our executable with the same file and options, and compares the results.</summary>
internal static class RedisStartupComparison
{
    /// <summary>The pseudo parameter name under which a server's ACL users are stored, so that they are compared along with its CONFIG GET values.</summary>
    private const string Users = "ACL LIST";

    /// <summary>Parameters that are not compared: fixed in AkkaKv, specific to a Redis process, hidden, or different for each server.</summary>
    private static readonly HashSet<string> OwnValues =
    [
        .. ConfigTable.All.Where(parameter => parameter.Is(SettingTraits.OneValue) || parameter.Is(SettingTraits.Secret)).Select(parameter => parameter.Name),
        "crash-log-enabled", "crash-memcheck-enabled", "disable-thp", "replica-lazy-flush", "slave-lazy-flush", "sanitize-dump-payload", "set-proc-title",
        "port", "dir",
    ];

    /// <summary>Starts a server, waits until it answers requests or exits, and then stops it.</summary>
    /// <param name="start">Starts the server process.</param>
    /// <param name="port">The port on which the server listens.</param>
    /// <param name="login">User and password, or only a password; empty if no login is needed.</param>
    public static async Task<ServerStartResult> StartAsync(Func<TestProcess> start, int port, params string[] login)
    {
        using TestProcess server = start();
        server.Input.Close();
        return await Eventually.ResultAsync("the server serves, or has ended", async () =>
        {
            if (server.HasEnded)
            {
                return new ServerStartResult(await server.EndAsync(), server.Output, new Dictionary<string, string>());
            }

            try
            {
                using RespConnection client = await RespConnection.OpenAsync(port);
                if (login.Length > 0)
                {
                    await client.CallAsync(["AUTH", .. login]);
                }

                RespValue reply = await client.CallAsync("CONFIG", "GET", "*");
                if (reply.Items is not { Count: > 0 } items)
                {
                    throw new InvalidDataException(reply.Text);
                }

                var parameters = new SortedDictionary<string, string>(
                    items.Chunk(2).ToDictionary(pair => pair[0].Text, pair => pair[1].Text), StringComparer.Ordinal)
                {
                    [Users] = string.Join('\n', (await client.CallAsync("ACL", "LIST")).Items.Select(user => user.Text).Order(StringComparer.Ordinal)),
                };
                return new ServerStartResult(null, server.Output, parameters);
            }
            catch (SocketException)
            {
                return null;
            }
        });
    }

    /// <summary>Compares two start outcomes, and returns one line for each difference.</summary>
    /// <param name="theirs">The result of redis-server.</param>
    /// <param name="ours">The outcome of starting the <c>akkakv</c> executable.</param>
    public static IEnumerable<string> Differences(ServerStartResult theirs, ServerStartResult ours)
    {
        if (theirs.Code != ours.Code)
        {
            return [$"it ends with {Show(ours)}\ninstead of {Show(theirs)}"];
        }

        if (theirs.Code is not null)
        {
            return SaysTheSame(theirs.Said, ours.Said) ? [] : [$"it says {ours.Said}\ninstead of {theirs.Said}"];
        }

        return theirs.Parameters.Keys.Except(OwnValues)
            .Where(name => theirs.Parameters.GetValueOrDefault(name) != ours.Parameters.GetValueOrDefault(name))
            .Select(name => $"{name}: '{ours.Parameters.GetValueOrDefault(name)}' instead of '{theirs.Parameters.GetValueOrDefault(name)}'");
    }

    /// <summary>
    /// Whether our error output has redis-server's message. Our added explanations, omitted secrets, and log lines with a process id and time are ignored.
    /// </summary>
    public static bool SaysTheSame(string theirs, string ours)
    {
        string[] expected = Words(theirs);
        string[] found = Words(ours);
        return found.Length >= expected.Length && expected.Zip(found).All(pair => pair.First == pair.Second
            || (pair.First.StartsWith(">>> '", StringComparison.Ordinal) && pair.Second.EndsWith(" ********'", StringComparison.Ordinal)));
    }

    /// <summary>
    /// Splits a server's error output into lines for comparison. Drops the word that Redis quotes in "Error in user declaration", because it is not the
    /// offending word and may be the password.
    /// </summary>
    private static string[] Words(string text) =>
        [.. text.Split('\n').Where(line => line.Length > 0 && !char.IsAsciiDigit(line[0]))
            .Select(line => Regex.Replace(line, "^(Error in user declaration) '.*?'", "$1"))];

    private static string Show(ServerStartResult outcome) => outcome.Code is { } code ? $"{code}: {outcome.Said}" : "a server that serves";
}
