using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Tracking;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>CLIENT TRACKING, CACHING, TRACKINGINFO and GETREDIR: client-side caching. The errors are those of Redis 7.0's clientCommand.</summary>
internal sealed class TrackingCommands(SessionRegistry sessions, TrackingTable trackingTable)
{
    /// <summary>CLIENT TRACKING ON|OFF [REDIRECT id] [PREFIX prefix …] [BCAST] [OPTIN] [OPTOUT] [NOLOOP].</summary>
    public void Tracking(CommandContext context)
    {
        if (!TryReadOptions(context, out ClientTrackingOptions options))
        {
            return;
        }

        if (context.IsWord(2, "OFF"u8))
        {
            trackingTable.Disable(context.Session);
            context.Reply.Ok();
            return;
        }

        string? error = context.IsWord(2, "ON"u8) ? Check(context.Session.Tracking, options) : null;
        if (error is not null || !context.IsWord(2, "ON"u8))
        {
            context.Reply.Error(error ?? Encoding.ASCII.GetString(CommonErrorReplies.Syntax));
            return;
        }

        if (options.Broadcast && options.Prefixes.Count == 0)
        {
            options.Prefixes.Add([]);
        }

        trackingTable.Enable(context.Session, new SessionKeyTrackingState
        {
            IsBroadcast = options.Broadcast,
            IsNoLoop = options.NoLoop,
            RedirectTo = options.Redirect,
            Selection = options.OptIn ? TrackingOptMode.OptIn : options.OptOut ? TrackingOptMode.OptOut : TrackingOptMode.Everything,
            Prefixes = options.Prefixes,
        });
        context.Reply.Ok();
    }

    /// <summary>CLIENT CACHING YES|NO: whether the keys of the next command are tracked.</summary>
    public static void Caching(CommandContext context)
    {
        SessionKeyTrackingState? tracking = context.Session.Tracking;
        if (tracking is null)
        {
            context.Reply.Error("ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled"u8);
            return;
        }

        bool yes = context.IsWord(2, "YES"u8);
        if (!yes && !context.IsWord(2, "NO"u8))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (tracking.Selection != (yes ? TrackingOptMode.OptIn : TrackingOptMode.OptOut))
        {
            context.Reply.Error(
                yes
                    ? "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode."u8
                    : "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode."u8);
        }
        else
        {
            tracking.IsCachingGiven = true;
            context.Reply.Ok();
        }
    }

    /// <summary>CLIENT GETREDIR: the connection that the messages go to, 0 for this one, -1 without tracking.</summary>
    public static void GetRedirection(CommandContext context) => context.Reply.Integer(context.Session.Tracking?.RedirectTo ?? -1);

    /// <summary>CLIENT TRACKINGINFO.</summary>
    public static void TrackingInfo(CommandContext context)
    {
        SessionKeyTrackingState? tracking = context.Session.Tracking;
        ReplyWriter reply = context.Reply;
        reply.Map(3);
        reply.Bulk("flags"u8);
        List<string> flags = FlagsOf(tracking);
        reply.Set(flags.Count);
        foreach (string flag in flags)
        {
            reply.Bulk(flag);
        }

        reply.Field("redirect"u8, tracking?.RedirectTo ?? -1);
        reply.Bulk("prefixes"u8);
        reply.Array(tracking?.Prefixes.Count ?? 0);
        foreach (byte[] prefix in tracking?.Prefixes ?? [])
        {
            reply.Bulk(prefix);
        }
    }

    private static List<string> FlagsOf(SessionKeyTrackingState? tracking)
    {
        if (tracking is null)
        {
            return ["off"];
        }

        var flags = new List<string> { "on" };
        if (tracking.IsBroadcast)
        {
            flags.Add("bcast");
        }

        if (tracking.Selection != TrackingOptMode.Everything)
        {
            bool optIn = tracking.Selection == TrackingOptMode.OptIn;
            flags.Add(optIn ? "optin" : "optout");
            if (tracking.IsCachingGiven)
            {
                flags.Add(optIn ? "caching-yes" : "caching-no");
            }
        }

        if (tracking.IsNoLoop)
        {
            flags.Add("noloop");
        }

        if (tracking.IsRedirectBroken)
        {
            flags.Add("broken_redirect");
        }

        return flags;
    }

    private bool TryReadOptions(CommandContext context, out ClientTrackingOptions options)
    {
        options = new ClientTrackingOptions();
        for (int i = 3; i < context.Args.Count; i++)
        {
            bool hasMore = i + 1 < context.Args.Count;
            if (context.IsWord(i, "REDIRECT"u8) && hasMore)
            {
                if (!TryReadRedirection(context, ++i, options))
                {
                    return false;
                }
            }
            else if (context.IsWord(i, "BCAST"u8))
            {
                options.Broadcast = true;
            }
            else if (context.IsWord(i, "OPTIN"u8))
            {
                options.OptIn = true;
            }
            else if (context.IsWord(i, "OPTOUT"u8))
            {
                options.OptOut = true;
            }
            else if (context.IsWord(i, "NOLOOP"u8))
            {
                options.NoLoop = true;
            }
            else if (context.IsWord(i, "PREFIX"u8) && hasMore)
            {
                options.Prefixes.Add(context.Args[++i].ToArray());
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return true;
    }

    private bool TryReadRedirection(CommandContext context, int index, ClientTrackingOptions options)
    {
        if (options.Redirect != 0)
        {
            return context.Refuse("ERR A client can only redirect to a single other client"u8);
        }

        if (!context.TryReadInteger(index, out long id))
        {
            return false;
        }

        // Accept an unknown REDIRECT id while a router restores its clients' state after a failover, because the client with that id may not have been restored
        // on the new master yet.
        if (sessions.Find(id) is null && context.Session.Router is not { IsReplaying: true })
        {
            return context.Refuse("ERR The client ID you want redirect to does not exist"u8);
        }

        options.Redirect = id;
        return true;
    }

    private static string? Check(SessionKeyTrackingState? current, ClientTrackingOptions options)
    {
        if (!options.Broadcast && options.Prefixes.Count > 0)
        {
            return "ERR PREFIX option requires BCAST mode to be enabled";
        }

        if (current is not null && current.IsBroadcast != options.Broadcast)
        {
            return "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then re-enabling it with a different mode.";
        }

        if (options.Broadcast && (options.OptIn || options.OptOut))
        {
            return "ERR OPTIN and OPTOUT are not compatible with BCAST";
        }

        if (options.OptIn && options.OptOut)
        {
            return "ERR You can't specify both OPTIN mode and OPTOUT mode";
        }

        if ((options.OptIn && current?.Selection == TrackingOptMode.OptOut) || (options.OptOut && current?.Selection == TrackingOptMode.OptIn))
        {
            return "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then re-enabling it with a different mode.";
        }

        return options.Broadcast ? CheckPrefixes(current?.Prefixes ?? [], options.Prefixes) : null;
    }

    private static string? CheckPrefixes(List<byte[]> current, List<byte[]> added)
    {
        for (int i = 0; i < added.Count; i++)
        {
            if (current.Find(prefix => Overlap(prefix, added[i])) is { } existing)
            {
                return $"ERR Prefix '{Text(added[i])}' overlaps with an existing prefix '{Text(existing)}'. Prefixes for a single client must not overlap.";
            }

            for (int j = i + 1; j < added.Count; j++)
            {
                if (Overlap(added[i], added[j]))
                {
                    return $"ERR Prefix '{Text(added[i])}' overlaps with another provided prefix '{Text(added[j])}'. "
                        + $"Prefixes for a single client must not overlap.";
                }
            }
        }

        return null;
    }

    private static bool Overlap(byte[] a, byte[] b) => a.AsSpan().StartsWith(b) || b.AsSpan().StartsWith(a);

    private static string Text(byte[] prefix) => Encoding.Latin1.GetString(prefix);

    private sealed class ClientTrackingOptions
    {
        public bool Broadcast { get; set; }

        public bool OptIn { get; set; }

        public bool OptOut { get; set; }

        public bool NoLoop { get; set; }

        public long Redirect { get; set; }

        public List<byte[]> Prefixes { get; } = [];
    }
}
