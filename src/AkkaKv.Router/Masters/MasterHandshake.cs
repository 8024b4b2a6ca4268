using AkkaKv.Definitions.Access;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Masters;

/// <summary>The first requests on a connection to a master. They name the router's client, and find out whether the master trusts the router.</summary>
/// <remarks>
/// The setup follows the request for trust without waiting for its reply. If the master refuses, the setup fails too, and the connection is closed.
/// </remarks>
internal sealed class MasterHandshake(IHandshakeConnection connection)
{
    private bool _isMember;

    /// <summary>Begins on a channel, whose link has proved the secret already. This needs no round trip.</summary>
    public void BeginOnChannel()
    {
        connection.ExpectTrust(true);
        var open = RouterRequestBuilder.Routed(["OPEN", RouterRequestBuilder.Number(connection.Id), .. connection.Origin, .. connection.DescribeSession()]);
        connection.Ask(open.View, OnChannelOpened);
        connection.BeginSetup();
    }

    /// <summary>Begins on a socket of a router that has the cluster's secret.</summary>
    public void BeginWithProof(CurrentAndPreviousSecret secret)
    {
        // A master that has reached maxclients listens only to a router that begins with its proof.
        AskForChallenge(secret);
        AskForId(then: null);
    }

    public void BeginWithoutProof() => AskForId(then: connection.BeginSetup);

    private void OnChannelOpened(RespValue reply)
    {
        if (reply.IsError)
        {
            connection.OnSessionOpened(reply);
            connection.OnFailed(isProofRejected: false);
        }
        else if (reply.Items is not [var trust, var user])
        {
            TryTakeTrust(reply, hasOfferedProof: false);
        }
        else if (TryTakeTrust(trust, hasOfferedProof: false))
        {
            connection.OnSessionOpened(user);
        }
    }

    private void AskForId(Action? then) => connection.Ask(RouterRequestBuilder.Routed(RouterRequestBuilder.Number(connection.Id)).View, reply =>
    {
        connection.OnIdAnswered(isAccepted: !reply.IsError);
        then?.Invoke();
    });

    private void AskForChallenge(CurrentAndPreviousSecret secret) =>
        connection.Ask(RouterRequestBuilder.Routed("CHALLENGE").View, challenge => OnChallenge(challenge, secret));

    private void OnChallenge(RespValue challenge, CurrentAndPreviousSecret secret)
    {
        connection.ExpectTrust(!challenge.IsError);
        if (challenge.IsError)
        {
            connection.BeginSetup();
            return;
        }

        if (MemberProof.IsFromAnother(challenge.Text, connection.Address.Host))
        {
            connection.OnFailed(isProofRejected: false);
            return;
        }

        _isMember = !connection.CarriesClients && MemberProof.IsInvitedBy(challenge.Text);
        var id = RouterRequestBuilder.Number(_isMember ? 0 : connection.Id);
        var trust = RouterRequestBuilder.Routed(["TRUST", RouterChallengeResponse.Of(secret.Current, challenge.Text), id, .. connection.Origin]);
        if (secret.Previous.Length > 0)
        {
            connection.Ask(trust.View, reply => OnFirstProofAnswered(reply, secret.Previous));
            return;
        }

        connection.Ask(trust.View, reply => TryTakeTrust(reply, hasOfferedProof: true));
        BeginSetupAfterProof();
    }

    /// <summary>
    /// Handles the reply to the first proof during a rotation of the cluster's secret. The setup waits for this reply, so that the same connection can first
    /// try the previous secret.
    /// </summary>
    private void OnFirstProofAnswered(RespValue reply, string previous)
    {
        if (reply.IsError && reply.Text.StartsWith("WRONGPASS", StringComparison.Ordinal))
        {
            AskForChallenge(new CurrentAndPreviousSecret(previous));
        }
        else if (TryTakeTrust(reply, hasOfferedProof: true))
        {
            BeginSetupAfterProof();
        }
    }

    private bool TryTakeTrust(RespValue reply, bool hasOfferedProof)
    {
        if (reply.IsError || reply.Items is not [var runId, var dismissed, var replica, ..])
        {
            connection.OnFailed(isProofRejected: hasOfferedProof && !RouterErrors.IsTransient(reply.Text));
            return false;
        }

        var trust = new MasterTrust(runId.Text, dismissed.Integer != 0, replica.Integer != 0, LinkId: null, CoversUnknownCommands: false);
        if (reply.Items is [_, _, _, var link, var coversUnknown, ..])
        {
            trust = trust with { LinkId = link.Integer, CoversUnknownCommands = coversUnknown.Integer != 0 };
        }

        connection.OnTrusted(trust);
        return true;
    }

    private void BeginSetupAfterProof()
    {
        if (!connection.CarriesClients && !_isMember)
        {
            // An earlier release refuses long requests without a login. This one needs no password or permission, and works for a disabled user too.
            connection.Ask(RouterRequestBuilder.LogIn("default", hasPassword: true, ageMs: 0).View);
        }

        connection.BeginSetup();
    }
}
