using System.Text;

namespace AkkaKv.Definitions.Access;

/// <summary>The login state of a connection to a port with <see cref="LocalCommandAccessControl"/>.</summary>
public sealed class ConnectionAuthenticationState
{
    internal ConnectionAuthenticationState(AclUser user, bool isAuthenticated) => (User, IsAuthenticated) = (user, isAuthenticated);

    /// <summary>Whether the connection may send commands other than AUTH and HELLO.</summary>
    public bool IsAuthenticated { get; private set; }

    /// <summary>The name of the user that the connection is logged in as.</summary>
    public string Name => Encoding.UTF8.GetString(AclByteStringConverter.Bytes(User.Name));

    internal AclUser User { get; private set; }

    internal void AuthenticateAs(AclUser user) => (User, IsAuthenticated) = (user, true);
}
