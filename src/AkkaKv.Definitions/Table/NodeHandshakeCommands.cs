using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>
/// The handshake commands of other nodes: PING, AUTH, REPLCONF and PSYNC from replicas, CLIENT ROUTED from routers. Those nodes do not know this node's
/// <c>rename-command</c>, so these commands always keep their original names too, and no other command may take those names.
/// </summary>
public static class NodeHandshakeCommands
{
    private static readonly string[] Names = ["ping", "auth", "replconf", "psync", "client"];

    /// <summary>Whether the name belongs to a command of the handshake between nodes, so that no other command may be renamed to it.</summary>
    public static bool IsReserved(string name) => Names.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Finds the command table entry of a renamed command that another node's handshake (such as PSYNC) has sent under its original name. Returns null for any
    /// other request.
    /// </summary>
    public static CommandRow? Find(CommandTable commands, in RequestArguments request)
    {
        if (commands == CommandTable.Default)
        {
            return null;
        }

        ReadOnlySpan<byte> name = request[0];
        bool isOne = Is(name, "ping"u8) || Is(name, "auth"u8) || Is(name, "replconf"u8) || Is(name, "psync"u8)
            || (request.Count > 1 && Is(name, "client"u8) && Is(request[1], "routed"u8));
        return isOne ? CommandTable.Default.Find(name) : null;
    }

    /// <summary>
    /// Finds the command table entry for a handshake command that another node has sent under its original name, although it is renamed here. For a command
    /// with subcommands, returns the subcommand's entry.
    /// </summary>
    public static CommandRow? FindForCall(CommandTable commands, in RequestArguments request) =>
        Find(commands, request) is null ? null : CommandTable.Default.FindForCall(request);

    private static bool Is(ReadOnlySpan<byte> name, ReadOnlySpan<byte> known) => Ascii.EqualsIgnoreCase(name, known);
}
