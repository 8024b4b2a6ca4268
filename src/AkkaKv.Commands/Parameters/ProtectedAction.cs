using System.Net;
using AkkaKv.Commands.Sessions;

namespace AkkaKv.Commands.Parameters;

/// <summary>Which clients may use a feature that can harm the server.</summary>
public enum ProtectedAction
{
    /// <summary>No client.</summary>
    No,

    /// <summary>Every client whose ACL user allows it.</summary>
    Yes,

    /// <summary>Clients of the same machine.</summary>
    Local,
}

/// <summary>The rule of <see cref="ProtectedAction"/>.</summary>
internal static class ProtectedActions
{
    /// <summary>Whether the setting allows this client.</summary>
    public static bool Allows(this ProtectedAction action, ClientSession session) => action switch
    {
        ProtectedAction.Yes => true,
        ProtectedAction.Local => session.IsUnix
            || (IPEndPoint.TryParse(session.Address, out IPEndPoint? client)
                && IPAddress.IsLoopback(client.Address.IsIPv4MappedToIPv6 ? client.Address.MapToIPv4() : client.Address)),
        _ => false,
    };
}
