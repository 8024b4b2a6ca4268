using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Checks;

/// <summary>
/// What a tool's connection through a router may run, if its user may: what any router's client can, and what the tools need. The commands with which nodes
/// replicate, import slots or change their role stay behind the certificates of the data node's port.
/// </summary>
internal static class OperatorCommands
{
    /// <summary>The error for any other request.</summary>
    public static ReadOnlySpan<byte> Refusal => "ERR This command is not available on a connection through a router"u8;

    public static bool Has(CommandRow row, in RequestArguments request) => (row.Parent?.Name ?? row.Name) switch
    {
        "checkpoint" or "failover" or "standby" => true,
        "cluster" => row.Name is "nodes" or "myid" or "getslotmigrations" or "leave" or "migrateslots" or "placement",
        "psync" => request.Count == 3,
        "replconf" => IsOfObserver(request),
        _ => row.Routing is not { To: RoutingTarget.Refused },
    };

    /// <summary>Without an announced port, a follower of the stream is never taken for a member of the quorum.</summary>
    private static bool IsOfObserver(in RequestArguments request)
    {
        for (int i = 1; i < request.Count; i += 2)
        {
            ReadOnlySpan<byte> option = request[i];
            if (!Ascii.EqualsIgnoreCase(option, "version"u8) && !Ascii.EqualsIgnoreCase(option, "capa"u8) && !Ascii.EqualsIgnoreCase(option, "ack"u8))
            {
                return false;
            }
        }

        return true;
    }
}
