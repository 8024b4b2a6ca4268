using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>A connection as CLIENT LIST and CLIENT INFO show it: <c>name=value</c> pairs in Redis's order.</summary>
internal static class ClientDescription
{
    /// <summary>Appends the CLIENT LIST line that describes a connection, without a line break.</summary>
    /// <param name="text">The builder that receives the connection's line.</param>
    /// <param name="session">The connection to describe.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="running">The connection's running request, or default if there is none.</param>
    /// <param name="asRedis8">Whether the fields of Redis 8.8 are added.</param>
    public static void Append(ReplyText text, ClientSession session, long nowMs, in RequestArguments running = default, bool asRedis8 = false)
    {
        ConnectionBufferSizes buffers = session.Host.Buffers;
        Subscriptions? subscriptions = session.Subscriptions;
        text.Append("id="u8).Append(session.Id).Append(" addr="u8).Append(session.ShownAddress).Append(" laddr="u8).Append(session.ShownLocalAddress);
        text.Append(" fd="u8).Append(session.Host.SocketNumber).Append(" name="u8).Append(session.Name);
        text.Append(" age="u8).Append(Seconds(nowMs - session.CreatedAtMs)).Append(" idle="u8).Append(Seconds(nowMs - session.LastInteractionMs));
        text.Append(" flags="u8).Append(Flags(session, asRedis8)).Append(" db="u8).Append(session.DatabaseIndex);
        text.Append(" sub="u8).Append(subscriptions?.ChannelCount ?? 0).Append(" psub="u8).Append(subscriptions?.PatternCount ?? 0);
        text.Append(" ssub="u8).Append(subscriptions?.ShardChannelCount ?? 0).Append(" multi="u8).Append(session.Transaction?.Commands.Count ?? -1);
        if (asRedis8)
        {
            text.Append(" watch="u8).Append(session.Watched.Count);
        }

        text.Append(" qbuf="u8).Append(buffers.Received).Append(" qbuf-free="u8).Append(buffers.ReceiveFree);
        text.Append(" argv-mem="u8).Append(ArgumentBytes(session, running)).Append(" multi-mem="u8).Append(session.Transaction?.QueuedBytes ?? 0);
        text.Append(" rbs="u8).Append(session.Output.Capacity).Append(" rbp="u8).Append(session.Output.Capacity);
        text.Append(" obl="u8).Append(session.Output.Length).Append(" oll=0 omem="u8).Append(buffers.Unsent);
        if (asRedis8)
        {
            text.Append(" omem-shared=0 omem-unshared="u8).Append(buffers.Unsent);
        }

        text.Append(" tot-mem="u8).Append(ClientMemoryUsage.Of(session)).Append(" events=r cmd="u8).Append(LastCommand(session, running)?.FullName ?? "NULL");
        text.Append(" user="u8).Append(session.User).Append(" redir="u8).Append(session.Tracking?.RedirectTo ?? -1);
        text.Append(" resp="u8).Append(session.Reply.RespVersion);
        text.Append(" lib-name="u8).Append(session.LibraryName).Append(" lib-ver="u8).Append(session.LibraryVersion);
        if (asRedis8)
        {
            SessionTraffic traffic = session.Traffic;
            text.Append(" io-thread=0 tot-net-in="u8).Append(traffic.RequestBytes).Append(" tot-net-out="u8).Append(traffic.ReplyBytes);
            text.Append(" tot-cmds="u8).Append(traffic.Commands).Append(" read-events="u8).Append(traffic.Pipelines);
            text.Append(" avg-pipeline-len-sum="u8).Append(traffic.Requests).Append(" avg-pipeline-len-cnt="u8).Append(traffic.Pipelines);
        }
    }

    /// <summary>The bytes held by a connection's request, which occupies memory while it runs, is blocked or is postponed.</summary>
    private static long ArgumentBytes(ClientSession session, in RequestArguments running) => session.Blocked switch
    {
        BlockedOnKeys waiting => waiting.Request.View.TotalLength,
        HeldBackRequest held => held.Request.View.TotalLength,
        _ => running.TotalLength,
    };

    /// <summary>A connection's last command for CLIENT LIST. For a client behind a router, that is never one of the router's own.</summary>
    private static CommandRow? LastCommand(ClientSession session, in RequestArguments running) =>
        session is { Router: not null, Blocked: null } && running.Count == 0 && (session.ReportedCommand is not null || session.LastCommand?.Name == "routed")
            ? session.ReportedCommand
            : session.LastCommand;

    private static long Seconds(long milliseconds) => Math.Max(0, milliseconds) / 1000;

    /// <summary>The flag letters of a connection in CLIENT LIST.</summary>
    public static string Flags(ClientSession session, bool showsReadOnly)
    {
        var flags = new StringBuilder();
        _ = session.Kind switch
        {
            SessionKind.Replica => flags.Append('S'),
            SessionKind.Master => flags.Append('M'),
            _ => flags,
        };
        AppendIf(flags, session.IsMonitor, 'O');
        AppendIf(flags, session.IsSubscribed, 'P');
        AppendIf(flags, session.Transaction is not null, 'x');
        AppendIf(flags, session.Blocked is not null, 'b');
        AppendIf(flags, session.Tracking is not null, 't');
        AppendIf(flags, session.Tracking is { IsRedirectBroken: true }, 'R');
        AppendIf(flags, session.Tracking is { IsBroadcast: true }, 'B');
        AppendIf(flags, session.Watched.IsDirty, 'd');
        AppendIf(flags, session.IsClosing, 'c');
        AppendIf(flags, session.IsUnix, 'U');
        AppendIf(flags, showsReadOnly && session.ReadsReplicas, 'r');
        AppendIf(flags, session.IsNoEvict, 'e');
        AppendIf(flags, session.IsNoTouch, 'T');
        AppendIf(flags, session.IsImportSource, 'I');
        return flags.Length == 0 ? "N" : flags.ToString();
    }

    private static void AppendIf(StringBuilder flags, bool condition, char flag)
    {
        if (condition)
        {
            flags.Append(flag);
        }
    }
}
