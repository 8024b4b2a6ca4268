using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>The CLIENT subcommands that describe and configure connections. KILL, PAUSE, UNPAUSE and UNBLOCK are in other classes.</summary>
internal sealed class ClientCommands(SessionRegistry sessions, AccessControl access, ConnectionAdmission admission)
{
    public static void Id(CommandContext context) => context.Reply.Integer(context.Session.Id);

    public static void Info(CommandContext context)
    {
        using var text = new ReplyText();
        ClientDescription.Append(text, context.Session, context.NowMs, context.Args, context.Settings.RepliesAsRedis8);
        context.Reply.Verbatim(text.Append("\n"u8).Written, "txt"u8);
    }

    public void List(CommandContext context)
    {
        RequestArguments args = context.Args;
        IEnumerable<ClientSession> listed;
        if (ListsOnlyIds(context))
        {
            var chosen = new List<ClientSession>();
            for (int i = 3; i < args.Count; i++)
            {
                if (!DecimalNumber.TryParse(args[i], out long id))
                {
                    context.Reply.Error("ERR Invalid client ID"u8);
                    return;
                }

                if (sessions.Find(id) is { } session)
                {
                    chosen.Add(session);
                }
            }

            listed = chosen;
        }
        else if (ClientFilter.Read(context, access, skipsOwn: false) is { } filter)
        {
            listed = filter.FindAll(sessions);
        }
        else
        {
            return;
        }

        using var text = new ReplyText();

        // A router opens connections to several shards for one client, and normally only one shard shows that client in CLIENT LIST. List the client's
        // connection to another shard too while that connection is blocked, so that the router can report the client as blocked.
        foreach (ClientSession session in listed.Where(session => !session.IsDisconnected
            && (RouterReconnectHistory.IsListedFor(context.Session, session) || session is { Router.Role: RouterConnectionRole.Extra, Blocked: not null })))
        {
            ClientDescription.Append(text, session, context.NowMs, session == context.Session ? context.Args : default, context.Settings.RepliesAsRedis8);
            text.Append("\n"u8);
        }

        context.Reply.Verbatim(text.Written, "txt"u8);
    }

    public static void GetName(CommandContext context)
    {
        if (context.Session.Name.Length == 0)
        {
            context.Reply.NullBulk();
        }
        else
        {
            context.Reply.Bulk(context.Session.Name);
        }
    }

    public void SetName(CommandContext context)
    {
        if (!ClientNameValidator.TryRead(context.Args[2], out string name))
        {
            context.Reply.Error(ClientNameValidator.Invalid);
            return;
        }

        context.Session.Name = name;
        if (context.Session is { IsSentinel: true, IsRouted: false })
        {
            admission.Recognize(context.Session);
        }

        context.Reply.Ok();
    }

    public static void SetInfo(CommandContext context)
    {
        string option = Encoding.Latin1.GetString(context.Args[2]);
        bool isName = context.IsWord(2, "LIB-NAME"u8);
        if (!isName && !context.IsWord(2, "LIB-VER"u8))
        {
            context.Reply.Error($"ERR Unrecognized option '{option}'");
            return;
        }

        if (!ClientNameValidator.TryRead(context.Args[3], out string value))
        {
            context.Reply.Error(
                $"ERR {(context.Settings.RepliesAsRedis8 ? option : option.ToLowerInvariant())} cannot contain spaces, newlines or special characters.");
            return;
        }

        if (isName)
        {
            context.Session.LibraryName = value;
        }
        else
        {
            context.Session.LibraryVersion = value;
        }

        context.Reply.Ok();
    }

    public static void NoEvict(CommandContext context)
    {
        if (TryReadSwitch(context, 2, out bool on))
        {
            context.Session.IsNoEvict = on;
            context.Reply.Ok();
        }
    }

    public static void NoTouch(CommandContext context)
    {
        if (TryReadSwitch(context, 2, out bool on))
        {
            context.Session.IsNoTouch = on;
            context.Reply.Ok();
        }
    }

    /// <summary>CLIENT CAPA capability…. Unknown ones are ignored, so that newer clients can connect.</summary>
    public static void Capabilities(CommandContext context)
    {
        for (int i = 2; i < context.Args.Count; i++)
        {
            context.Session.TakesRedirects |= context.IsWord(i, "REDIRECT"u8);
            context.Session.ReplaysStream |= context.IsWord(i, "REPLAY"u8);
        }

        context.Reply.Ok();
    }

    public static void ImportSource(CommandContext context)
    {
        if (!context.Settings.FollowsSource && !context.IsWord(2, "OFF"u8) && context.Session.Router is not { IsReplaying: true })
        {
            context.Reply.Error("ERR Server is not in import mode"u8);
        }
        else if (TryReadSwitch(context, 2, out bool on))
        {
            context.Session.IsImportSource = on;
            context.Reply.Ok();
        }
    }

    public static void Reply(CommandContext context)
    {
        ClientSession session = context.Session;
        if (context.IsWord(2, "ON"u8))
        {
            session.ReplyMode = ReplyMode.On;
            session.Reply.Muted = false;
            session.Reply.Ok();
        }
        else if (context.IsWord(2, "OFF"u8))
        {
            // Mute replies immediately, so that CLIENT REPLY OFF inside a transaction also silences the transaction's remaining commands.
            session.ReplyMode = ReplyMode.Off;
            session.Reply.Muted = true;
        }
        else if (context.IsWord(2, "SKIP"u8))
        {
            if (session.ReplyMode != ReplyMode.Off)
            {
                session.ReplyMode = ReplyMode.SkipNext;
            }
        }
        else
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
    }

    /// <summary>
    /// Whether the request is CLIENT LIST ID with only ids and no other filter. As in Redis, this form lists the clients in the order given and has its own
    /// error messages.
    /// </summary>
    private static bool ListsOnlyIds(CommandContext context)
    {
        bool isOnlyIds = context.Args.Count > 3 && context.IsWord(2, "ID"u8);
        for (int i = 4; isOnlyIds && i < context.Args.Count; i++)
        {
            isOnlyIds = !ClientFilter.IsName(context.Args[i]);
        }

        return isOnlyIds;
    }

    private static bool TryReadSwitch(CommandContext context, int index, out bool on)
    {
        on = context.IsWord(index, "ON"u8);
        if (on || context.IsWord(index, "OFF"u8))
        {
            return true;
        }

        return context.Refuse(CommonErrorReplies.Syntax);
    }
}
