using System.Globalization;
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
    public static void Append(StringBuilder text, ClientSession session, long nowMs, in RequestArguments running = default, bool asRedis8 = false)
    {
        ConnectionBufferSizes buffers = session.Host.Buffers;
        long replyBytes = session.Output.Length;
        long queuedBytes = session.Transaction?.QueuedBytes ?? 0;
        string watched = asRedis8 ? string.Create(CultureInfo.InvariantCulture, $" watch={session.Watched.Count}") : "";
        string sharing = asRedis8 ? string.Create(CultureInfo.InvariantCulture, $" omem-shared=0 omem-unshared={buffers.Unsent}") : "";
        text.Append(
            CultureInfo.InvariantCulture,
            $"id={session.Id} addr={session.ShownAddress} laddr={session.ShownLocalAddress} fd={session.Host.SocketNumber} name={session.Name}"
            + $" age={Seconds(nowMs - session.CreatedAtMs)} idle={Seconds(nowMs - session.LastInteractionMs)} flags={Flags(session, asRedis8)} "
            + $"db={session.DatabaseIndex}"
            + $" sub={session.Subscriptions?.ChannelCount ?? 0} psub={session.Subscriptions?.PatternCount ?? 0} "
            + $"ssub={session.Subscriptions?.ShardChannelCount ?? 0}"
            + $" multi={session.Transaction?.Commands.Count ?? -1}{watched} qbuf={buffers.Received} qbuf-free={buffers.ReceiveFree} "
            + $"argv-mem={ArgumentBytes(session, running)} multi-mem={queuedBytes}"
            + $" rbs={session.Output.Capacity} rbp={session.Output.Capacity} obl={replyBytes} oll=0 omem={buffers.Unsent}{sharing} "
            + $"tot-mem={ClientMemoryUsage.Of(session)}"
            + $" events=r cmd={LastCommand(session, running)?.FullName ?? "NULL"} user={session.User} redir={session.Tracking?.RedirectTo ?? -1} "
            + $"resp={session.Reply.RespVersion}"
            + $" lib-name={session.LibraryName} lib-ver={session.LibraryVersion}");
        if (asRedis8)
        {
            SessionTraffic traffic = session.Traffic;
            text.Append(
                CultureInfo.InvariantCulture,
                $" io-thread=0 tot-net-in={traffic.RequestBytes} tot-net-out={traffic.ReplyBytes} tot-cmds={traffic.Commands}"
                + $" read-events={traffic.Pipelines} avg-pipeline-len-sum={traffic.Requests} avg-pipeline-len-cnt={traffic.Pipelines}");
        }
    }

    /// <summary>The bytes held by a connection's request, which occupies memory while it runs, is blocked or is postponed.</summary>
    private static long ArgumentBytes(ClientSession session, in RequestArguments running) => session.Blocked switch
    {
        BlockedOnKeys waiting => waiting.Request.View.TotalLength,
        HeldBackRequest held => held.Request.View.TotalLength,
        _ => running.TotalLength,
    };

    /// <summary>
    /// Returns a connection's last command for CLIENT LIST. For a client behind a router, this is usually the command that the router reported, because most of
    /// that client's requests arrive on other connections.
    /// </summary>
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
