using AkkaKv.Definitions.Access;

namespace AkkaKv.Engine.Sessions;

/// <summary>What AUTH and HELLO change in a session, kept for a transaction that may be undone.</summary>
internal readonly struct SessionLogin(ClientSession session)
{
    private readonly AclUser? _account = session.Account;
    private readonly bool _isAuthenticated = session.IsAuthenticated;
    private readonly int _respVersion = session.Reply.RespVersion;

    public void Restore(ClientSession undone) =>
        (undone.Account, undone.IsAuthenticated, undone.Reply.RespVersion) = (_account, _isAuthenticated, _respVersion);
}
