using AkkaKv.Protocol;

namespace AkkaKv.Routing.Sharing;

/// <summary>Takes a client from its own connection to one that it shares, and back.</summary>
/// <param name="session">The client.</param>
/// <param name="effects">The sockets.</param>
/// <param name="sharing">Which way requests go.</param>
/// <param name="link">The client's own connection.</param>
/// <param name="inFlight">What the master has still to answer.</param>
/// <param name="introduction">What the master was told about the client.</param>
/// <param name="toUpstream">What is sent next.</param>
internal sealed class ConnectionSwitch(
    RouterSession session, IRouterEffects effects, ClientSharing sharing, MasterLink link, InFlightRequests inFlight, Introduction introduction, OutputBuffer toUpstream)
{
    /// <summary>With so many requests in flight a client is better off alone, and the others are without it.</summary>
    public const int RequestsMax = 256;

    /// <summary>After so long a client is seen on its own connection again: the master ends those that are idle (<c>timeout</c>), and shows for how long they have been.</summary>
    private const long OwnIdleMaxMs = 5_000;

    /// <summary>
    /// Whether a request can go now. A plain one can go either way, and over the shared connection if there is one; any other goes over the client's own when the shared one has answered all.
    /// </summary>
    public bool HasWay(in Arguments request, long now, ref SharedUse use)
    {
        use = SharedCommands.Of(request, use);
        if (use == SharedUse.None)
            sharing.Restart();
        if (!sharing.IsOn)
        {
            if (use != SharedUse.None && sharing.IsDue && inFlight.AreAllAnswered)
                TryShare(now);
            return true;
        }

        sharing.IsEnding |= use == SharedUse.None || now - sharing.Since >= OwnIdleMaxMs;
        if (inFlight.Expected.Count >= RequestsMax)
            sharing.Withdraw();
        if (sharing.IsEnding && inFlight.AreAllAnswered)
            ReturnToOwn();
        return !sharing.IsEnding;
    }

    /// <summary>The client shares a connection, which owes it nothing, and has no reason to leave it.</summary>
    public bool IsSettled(long now) => sharing is { IsOn: true, IsEnding: false } && now - sharing.Since < OwnIdleMaxMs && inFlight.AreAllAnswered;

    private void TryShare(long now)
    {
        if (session.Identity is { } identity && effects.TryShare(identity))
            sharing.Begin(now);
        else
            sharing.Postpone();
    }

    /// <summary>The shared connection has answered everything.</summary>
    public void ReturnToOwn()
    {
        var hasLostOwn = sharing.HasLostOwn;
        Leave();
        if (hasLostOwn)
        {
            session.UpstreamLost();
            return;
        }

        // The client may ask who has what it wrote meanwhile (WAIT): on this connection it wrote nothing. Being told its number again, the master takes all until now for its client's.
        introduction.Repeat(toUpstream, inFlight.Expected);
        if (!link.IsLeaving && !inFlight.IsAnyRefused)
            session.ForwardParked();
    }

    /// <summary>
    /// What the client is owed by the shared connection comes late, or would keep others waiting there. If all of it only reads, it is asked again over the client's own connection, and what still comes of it is nobody's.
    /// </summary>
    public void HeldUp(long now)
    {
        if (!sharing.IsOn || inFlight.IsAnyRefused || link.IsToBeLeft)
            return;
        foreach (var expected in inFlight.Expected)
        {
            if (expected.Use != SharedUse.Reads || expected.Kept == 0)
                return;
        }

        sharing.Withdraw();
        toUpstream.Clear();
        inFlight.TakeBackAll(now);
        session.ParkRefused();
        ReturnToOwn();
    }

    /// <summary>The client does not read what it gets. On its own connection the master stops sending then; a shared one goes on.</summary>
    public void Stop()
    {
        if (!sharing.IsOn || sharing.IsEnding)
            return;
        sharing.Withdraw();
        if (inFlight.AreAllAnswered)
            ReturnToOwn();
    }

    /// <summary>The shared connection is lost. What it owed is settled as if it had been the client's own.</summary>
    public void Lost()
    {
        if (!sharing.IsOn)
            return;
        if (inFlight.AreAllAnswered)
            ReturnToOwn();
        else
            Disconnect();
    }

    /// <summary>The master is to be left at once, whichever way its replies come.</summary>
    public void Disconnect()
    {
        var hasLostOwn = sharing.HasLostOwn;
        Leave();
        if (hasLostOwn)
            session.UpstreamLost();
        else
            effects.DisconnectUpstream();
    }

    /// <summary>The client needs its place no longer.</summary>
    public void Leave()
    {
        if (!sharing.IsOn)
            return;
        sharing.End();
        effects.LeaveShared();
    }
}
