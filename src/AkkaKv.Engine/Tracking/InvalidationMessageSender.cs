using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Tracking;

/// <summary>
/// Sends the invalidation messages of client-side caching: as pushes in RESP3, or in RESP2 on the channel <c>__redis__:invalidate</c> to the redirect target,
/// if it is subscribed.
/// </summary>
internal static class InvalidationMessageSender
{
    /// <summary>The pub/sub channel on which RESP2 connections get invalidation messages.</summary>
    public static ReadOnlySpan<byte> Channel => "__redis__:invalidate"u8;

    /// <summary>Sends <paramref name="session"/>, or its redirect target, an invalidation for the keys; null invalidates all keys.</summary>
    public static void Send(SessionRegistry sessions, ClientSession session, IReadOnlyList<byte[]>? keys)
    {
        if (session.Tracking is not { } tracking)
        {
            return;
        }

        ClientSession target = session;
        if (tracking.RedirectTo != 0)
        {
            if (sessions.Find(tracking.RedirectTo) is not { } redirected)
            {
                SendRedirectBroken(session, tracking);
                return;
            }

            target = redirected;
        }

        bool isPush = target.Reply.RespVersion > 2;
        if (target.IsClosing || (!isPush && (tracking.RedirectTo == 0 || !target.IsSubscribed)))
        {
            return;
        }

        Write(target, reply =>
        {
            if (isPush)
            {
                reply.Push(2);
                reply.Bulk("invalidate"u8);
            }
            else
            {
                reply.Array(3);
                reply.Bulk("message"u8);
                reply.Bulk(Channel);
            }

            if (keys is null)
            {
                reply.NullBulk();
                return;
            }

            reply.Array(keys.Count);
            foreach (byte[] key in keys)
            {
                reply.Bulk(key);
            }
        });
    }

    private static void SendRedirectBroken(ClientSession session, SessionKeyTrackingState tracking)
    {
        tracking.IsRedirectBroken = true;
        if (session.Reply.RespVersion > 2 && !session.IsClosing)
        {
            Write(session, reply =>
            {
                reply.Push(2);
                reply.Bulk("tracking-redir-broken"u8);
                reply.Integer(tracking.RedirectTo);
            });
        }
    }

    private static void Write(ClientSession target, Action<ReplyWriter> write)
    {
        // CLIENT REPLY OFF suppresses replies, not invalidation messages.
        bool muted = target.Reply.Muted;
        target.Reply.Muted = false;
        write(target.Reply);
        target.Reply.Muted = muted;
        target.Host.OutputReady();
    }
}
