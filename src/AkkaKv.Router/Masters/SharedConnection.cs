using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Masters;

/// <summary>
/// The connection state that an ordinary request depends on, such as the user and the selected database. Clients with the same state can share a connection to
/// a master.
/// </summary>
/// <param name="User">The name of the ACL user that the clients are logged in as.</param>
/// <param name="HasPassword">Whether the login needed a password.</param>
/// <param name="IsResp3">Whether the clients use RESP3 rather than RESP2.</param>
/// <param name="Database">The clients' selected database, as the argument of SELECT.</param>
/// <param name="IsNoTouch">Whether the clients have turned on CLIENT NO-TOUCH.</param>
internal sealed record ConnectionSharingKey(string User, bool HasPassword, bool IsResp3, string Database, bool IsNoTouch);

/// <summary>
/// A router's connection to a master that carries the ordinary requests of many clients, so that the master can handle them in batches. Each client first logs
/// in on its own dedicated connection. Reads and writes use separate shared connections, because a write that the master delays also delays all requests behind
/// it. For the same reason, the master declines a read that would wait for its quorum, and the router sends it again with the writes. A write
/// that waits long for a lock is declined too, and moves to its client's own connection.
/// </summary>
internal sealed class SharedConnection(RoutedShard shard, MasterAddress address, ConnectionSharingKey identity, bool carriesWrites)
    : MasterConnection(shard, address)
{
    /// <summary>After a shared connection's setup has failed, clients use their own connections for this long.</summary>
    private const long RetryMs = 1_000;

    private const long UnusedMaxMs = 10_000;

    public ConnectionSharingKey Identity => identity;

    public bool CarriesWrites => carriesWrites;

    public long UsedAtMs { get; set; } = shard.Loop.NowMs;

    /// <summary>
    /// Whether the router can discard this shared connection to a master: it has been idle too long, or it is closed and no retry delay is running.
    /// </summary>
    public bool IsObsolete => State == ConnectionState.Closed ? WasReady || Loop.NowMs - UsedAtMs >= RetryMs : IsIdle && Loop.NowMs - UsedAtMs >= UnusedMaxMs;

    public override long Id { get; } = shard.Loop.Host.NextClientId();

    protected override void SendSetup()
    {
        if (!IsTrusted)
        {
            Close();
            return;
        }

        Require(RouterRequestBuilder.LogIn(identity.User, identity.HasPassword, ageMs: 0));
        Require("DO", "HELLO", identity.IsResp3 ? "3" : "2");
        Require("DO", "SELECT", identity.Database);
        if (identity.IsNoTouch)
        {
            Require("DO", "CLIENT", "NO-TOUCH", "ON");
        }

        // Earlier releases answer with an error, and decline nothing.
        if (!carriesWrites)
        {
            Ask(RouterRequestBuilder.Routed("NOWAIT").View);
        }
    }

    protected override void OnReady() => Shard.WakeWaiters();

    protected override void OnEnded()
    {
        UsedAtMs = Loop.NowMs;
        Shard.WakeWaiters();
    }

    private void Require(params string[] words) => Require(RouterRequestBuilder.Routed(words));

    private void Require(OwnedRequestArguments request) => Ask(request.View, reply =>
    {
        if (reply.IsError)
        {
            Close();
        }
    });
}
