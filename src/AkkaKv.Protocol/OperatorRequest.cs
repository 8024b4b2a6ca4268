using System.Text;

namespace AkkaKv.Protocol;

/// <summary>
/// <c>CLIENT ROUTED CONNECT node [[user] password]</c>, with which a tool asks the router of a machine to pass its connection on to a data node or a sentinel.
/// <c>docs/internals/link.md</c> has the rules. It is not a record, because a record's ToString would print the password.
/// </summary>
/// <param name="node">The address of the data node or sentinel; empty for the data node of the router's own machine.</param>
/// <param name="login">The words of the AUTH command; empty: no login.</param>
public sealed class OperatorRequest(string node, string[] login)
{
    /// <summary>The reply to <see cref="Probe"/> of a router that takes such requests.</summary>
    public const string ProbeReply = "CONNECTS";

    /// <summary>Asks, without any secret, whether a server takes such requests. A router that does then closes the connection.</summary>
    public static string[] Probe => ["CLIENT", "ROUTED", "CONNECT"];

    /// <summary>Asks a machine's sentinel, without a login, where the other machines' routers are if they have the same port as its own.</summary>
    public static string[] OtherRouters => ["CLIENT", "ROUTED", "ROUTERS"];

    /// <summary>The address of the data node or sentinel; empty for the data node of the router's own machine.</summary>
    public string Node => node;

    /// <summary>The words of the AUTH command; empty: no login.</summary>
    public string[] Login => login;

    /// <summary>Reads a CLIENT ROUTED CONNECT; null if it has no node, as a <see cref="Probe"/>.</summary>
    public static OperatorRequest? Read(in RequestArguments request) => request.ToList().Skip(Probe.Length).Select(Encoding.UTF8.GetString).ToArray() switch
    {
        [] => null,
        [var address] => new OperatorRequest(address, []),
        [var address, .. var credentials] => new OperatorRequest(address, ["AUTH", .. credentials]),
    };

    /// <summary>The words to send. Nothing may follow them before the reply has come.</summary>
    public string[] ToWords() => [.. Probe, node, .. login.Skip(1)];
}
