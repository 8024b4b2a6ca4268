using System.Net;
using AkkaKv.Commands.Sessions;

namespace AkkaKv.Commands.Parameters;

/// <summary>Which clients may use a feature that can harm the server.</summary>
public enum ProtectedFeatureAccess
{
    /// <summary>No client may use the protected feature.</summary>
    No,

    /// <summary>Every client may use the protected feature, if its ACL user allows it.</summary>
    Yes,

    /// <summary>Only clients on the same machine may use the protected feature.</summary>
    Local,
}

/// <summary>Checks clients against a <see cref="ProtectedFeatureAccess"/> setting.</summary>
internal static class ProtectedFeatureAccessExtensions
{
    /// <summary>Whether the setting allows a client to use the protected feature.</summary>
    public static bool Allows(this ProtectedFeatureAccess action, ClientSession session) => action switch
    {
        ProtectedFeatureAccess.Yes => true,
        ProtectedFeatureAccess.Local => session.IsUnix
            || (IPEndPoint.TryParse(session.Address, out IPEndPoint? client)
                && IPAddress.IsLoopback(client.Address.IsIPv4MappedToIPv6 ? client.Address.MapToIPv4() : client.Address)),
        _ => false,
    };
}
