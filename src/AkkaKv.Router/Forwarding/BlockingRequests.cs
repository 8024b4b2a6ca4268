using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Sends blocking requests so that they can resume at another master, with the remaining timeout and the same stream ids.</summary>
internal static class BlockingRequests
{
    /// <summary>Whether a request outside a transaction may block.</summary>
    public static bool Blocks(RoutedClient client, RoutedRequest request) =>
        request.Command.MayBlock && (request.Command.Name[0] != 'x' || BlockingTimeout.HasBlock(client.Loop.Requests.Parse(request)));

    /// <summary>
    /// Whether a blocking request can be sent again with the same meaning. False for an XREAD whose <c>$</c> has not been replaced by a stream id, because
    /// <c>$</c> could by then refer to a later entry.
    /// </summary>
    public static bool CanRepeat(RoutedClient client, RoutedRequest request) =>
        request.Command.Name != "xread" || request.Details?.Resolved is not null || FindLastEntryIds(client.Loop.Requests.Parse(request)).Count == 0;

    public static void Write(RoutedClient client, RoutedRequest request, DedicatedConnection connection)
    {
        var (details, nowMs) = (request.EnsureDetails(), client.Loop.NowMs);
        var arguments = details.Resolved?.View ?? client.Loop.Requests.Parse(request);

        // Before WAIT or WAITAOF, tell the master which client is waiting, so that it also waits for the writes on the client's former connections,
        // and for those that other shards have coordinated.
        if (request.Command.Rule.To == RoutingTarget.WrittenShards && connection.IsTrusted)
        {
            connection.Ask(RouterRequestBuilder.Routed(RouterRequestBuilder.Number(client.Id)).View);
        }

        if (request.Command.Name == "xread" && details.Resolved is null && connection.IsTrusted)
        {
            Resolve(details, arguments, connection);
        }

        if (details.WaitsUntilMs is { } untilMs and not BlockingTimeout.Endless)
        {
            BlockingTimeout.WriteWithRemainingTimeout(connection.Output, arguments, untilMs - nowMs);
        }
        else
        {
            RequestWriter.Write(connection.Output, arguments);
        }

        details.SentAtMs = nowMs;
        details.WaitsUntilMs ??= BlockingTimeout.EndOf(arguments, nowMs);
    }

    /// <summary>Unblocks the request of a client that is disconnecting.</summary>
    public static void End(RoutedClient client, RoutedRequest request)
    {
        foreach (var unit in request.Details?.Parts ?? [request])
        {
            if (unit is not { State: RequestState.Sent, ShardRoute.Current: { } connection } || connection.Session.TryUnblock(connection))
            {
                continue;
            }

            if (client.Loop.NowNanoseconds - unit.Root.ArrivedAtNanoseconds > RouterLimits.TickInterval.TotalNanoseconds)
            {
                connection.Close();
            }
        }
    }

    /// <summary>
    /// Before an XREAD is sent, asks the master for the last id of each stream that is read from <c>$</c>, so that a retry can use the same ids.
    /// </summary>
    private static void Resolve(RarelyUsedRequestFields details, in RequestArguments arguments, DedicatedConnection connection)
    {
        var idPositions = FindLastEntryIds(arguments);
        var (words, left) = (arguments.ToList(), idPositions.Count);
        foreach (var (key, id) in idPositions)
        {
            connection.Ask(RouterRequestBuilder.Routed("LASTID", arguments.Text(key)).View, reply =>
            {
                if (reply.IsNull || reply.IsError)
                {
                    return;
                }

                words[id] = reply.Bytes;
                if (--left == 0)
                {
                    details.Resolved = new OwnedRequestArguments([.. words]);
                }
            });
        }
    }

    private static List<(int Key, int Id)> FindLastEntryIds(in RequestArguments arguments)
    {
        var first = 1;
        while (first < arguments.Count && !arguments.Is(first++, "STREAMS"u8))
        {
            continue;
        }

        var (count, idPositions) = ((arguments.Count - first) / 2, new List<(int, int)>());
        for (var i = first; i < first + count; i++)
        {
            if (arguments.Is(i + count, "$"u8))
            {
                idPositions.Add((i, i + count));
            }
        }

        return idPositions;
    }
}
