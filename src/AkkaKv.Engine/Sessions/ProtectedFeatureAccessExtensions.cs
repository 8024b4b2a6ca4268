using System.Net;
using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Engine.Sessions;

/// <summary>Checks clients against a <see cref="ProtectedFeatureAccess"/> setting.</summary>
internal static class ProtectedFeatureAccessExtensions
{
    /// <summary>Whether the setting allows a client to use the protected feature.</summary>
    public static bool Allows(this ProtectedFeatureAccess action, ClientSession session) => action switch
    {
        ProtectedFeatureAccess.Yes => true,

        // A router on this machine may have a remote client, and a remote peer may name any client.
        ProtectedFeatureAccess.Local => (session.IsUnix || IsLoopback(session.Address))
            && (session.ShownAddress == session.Address || IsLoopback(session.ShownAddress)),
        _ => false,
    };

    private static bool IsLoopback(string address) => IPEndPoint.TryParse(address, out IPEndPoint? client)
        && IPAddress.IsLoopback(client.Address.IsIPv4MappedToIPv6 ? client.Address.MapToIPv4() : client.Address);
}
