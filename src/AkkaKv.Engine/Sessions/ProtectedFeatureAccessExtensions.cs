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
        ProtectedFeatureAccess.Local => session.IsUnix
            || (IPEndPoint.TryParse(session.Address, out IPEndPoint? client)
                && IPAddress.IsLoopback(client.Address.IsIPv4MappedToIPv6 ? client.Address.MapToIPv4() : client.Address)),
        _ => false,
    };
}
