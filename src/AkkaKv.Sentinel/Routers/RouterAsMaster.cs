using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Routers;

/// <summary>Shows Sentinel clients a router as one more master, which has all keys and no replicas.</summary>
/// <remarks>The shards keep their names, under which tools find the data nodes. ROLE and INFO list only those, because tools take them for shards.</remarks>
/// <param name="name">The name under which clients ask for the router.</param>
/// <param name="ownPort">The port of this machine's router.</param>
internal sealed class RouterAsMaster(string name, int ownPort)
{
    private NamedRouter? _router;

    /// <summary>The reply to <see cref="OperatorRequest.OtherRouters"/>.</summary>
    public HostPort[] ListOtherRouters() => [.. _router?.OtherSentinels.Select(sentinel => sentinel.Address with { Port = ownPort }) ?? []];

    /// <summary>Takes the machine's choice. Returns the event that moves the clients, if they must move.</summary>
    public PublishEvent? Take(NamedRouter router)
    {
        _router = router;
        var to = router.Address;
        return router.Replaced is { } from
            ? new PublishEvent(SentinelEventSeverity.Notice, "+switch-master", $"{name} {from.Host} {from.Port} {to.Host} {to.Port}")
            : null;
    }

    /// <summary>Whether clients are shown a router. A shard of the same name goes first.</summary>
    public bool IsShownBeside(IReadOnlyList<MasterSummary> shards) => _router is not null && !shards.Any(shard => shard.Name == name);

    /// <summary>The port to try before this request is answered; null for none.</summary>
    /// <remarks>
    /// A dead machine's silence takes seconds to show. node-redis asks as soon as its connection ends, and then calls the named address for ever, unless that
    /// is flagged.
    /// </remarks>
    public HostPort? FindPortToTry(SentinelArguments request) =>
        request.Count == 3 && request[2] == name && (request.Is(1, "master") || request.Is(1, "primary")) ? _router?.DataNode : null;

    /// <summary>Answers a SENTINEL subcommand if it asks for the router's name. Call it only if <see cref="IsShownBeside"/>.</summary>
    /// <param name="request">The request.</param>
    /// <param name="reply">Receives the reply.</param>
    /// <param name="silentPort">The result of <see cref="FindPortToTry"/> if it has taken no connection; otherwise null.</param>
    public bool TryAnswer(SentinelArguments request, ReplyWriter reply, HostPort? silentPort = null)
    {
        if (request.Count < 3 || request[2] != name || SentinelSubcommand.Find(request[1]) is not { } row || !request.Fits(row))
        {
            return false;
        }

        switch (row.Name)
        {
            case "get-master-addr-by-name" or "get-primary-addr-by-name":
                reply.Array(2);
                reply.Bulk(_router!.Address.Host);
                reply.BulkInteger(_router.Address.Port);
                return true;
            case "master" or "primary":
                WriteMaster(reply, isDisconnected: silentPort is not null && silentPort == _router!.DataNode);
                return true;
            case "replicas" or "slaves":
                reply.Array(0);
                return true;
            case "sentinels":
                reply.Array(_router!.OtherSentinels.Count);
                foreach (var (address, isDown) in _router.OtherSentinels)
                {
                    WriteInstance(reply, address.ToString(), address, isDown ? "s_down,sentinel,disconnected" : "sentinel");
                }

                return true;
            case var _ when row.Target == SentinelSubcommandHandlerKind.Master:
                reply.Error($"ERR {name} stands for a router. Name a shard; SENTINEL MASTERS lists them");
                return true;
            default:
                return false;
        }
    }

    /// <summary>Writes the router's entry of SENTINEL MASTERS.</summary>
    public void WriteMaster(ReplyWriter reply, bool isDisconnected = false)
    {
        var others = _router!.OtherSentinels.Count;
        WriteInstance(
            reply, name, _router.Address, isDisconnected ? "master,disconnected" : "master",
            "role-reported", "master", "config-epoch", "0", "num-slaves", "0", "num-other-sentinels", $"{others}", "quorum", "1");
    }

    private static void WriteInstance(ReplyWriter reply, string instance, HostPort address, string flags, params string[] more)
    {
        string[] fields = ["name", instance, "ip", address.Host, "port", $"{address.Port}", "runid", new ShardNode(address).Id, "flags", flags, .. more];
        reply.Map(fields.Length / 2);
        Array.ForEach(fields, field => reply.Bulk(field));
    }
}
