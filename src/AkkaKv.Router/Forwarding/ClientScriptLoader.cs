using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Records the scripts in one client's requests, and loads them at the masters where the client calls them by digest.</summary>
internal sealed class ClientScriptLoader(RoutedClient client)
{
    private RouterScriptCache Scripts => client.Loop.Common.Scripts;

    /// <summary>
    /// Whether a request that runs a script must wait for the replies to the client's earlier requests, because the script may publish messages, or an earlier
    /// request may load the script.
    /// </summary>
    public bool MustWait(RoutedRequest request, ClientShardRoute lane)
    {
        if (client.Routes.InFlight == lane.InFlight)
        {
            return false;
        }

        var arguments = client.Loop.Requests.Parse(request);
        return request.Command.Action == RouterAction.NameScript
            ? Scripts.FindByDigest(arguments[1]) is null or { MayPublish: true }
            : Scripts.FindByText(arguments[1]) is { MayPublish: true };
    }

    /// <summary>Makes sure that the master has the script that a request calls by digest. Call it before the request is written to the connection.</summary>
    public void Prepare(DedicatedConnection connection, RoutedCommand command, in RequestArguments arguments)
    {
        if (command.Action != RouterAction.NameScript)
        {
            return;
        }

        var (first, end) = command.Row!.Parent is null ? (1, 2) : (2, arguments.Count);
        for (var i = first; i < end; i++)
        {
            if (Scripts.FindByDigest(arguments[i]) is { } script)
            {
                connection.Load(script);
            }
        }
    }

    public void OnAnswered(RoutedRequest request)
    {
        client.State.UsesScripts = true;
        var reply = request.Reply.Span;
        if (request.Command.Action == RouterAction.FlushScripts && !RouterErrors.IsError(reply))
        {
            Scripts.Clear();
        }

        // If the request has no route to a shard, the router produced its reply itself or merged it from several shards. Do not cache the script of a request
        // that the router refused, because no master has checked the user's permissions.
        var isUnchecked = request.ShardRoute is null && (request.IsQueued || RouterErrors.IsError(reply));
        if (request.Command.Action != RouterAction.DefineScript || MayBeDenied(request.Error) || isUnchecked)
        {
            return;
        }

        var isLoaded = request.Command.Row!.Parent is not null;
        Scripts.Add(client.Loop.Requests.Parse(request)[isLoaded ? 2 : 1], isLoaded);
    }

    /// <summary>
    /// Whether a reply may be an ACL denial, in which case the router must not remember the request's script. Masters load the router's scripts without an ACL
    /// check, so a user who may only run EVALSHA could otherwise add scripts.
    /// </summary>
    private static bool MayBeDenied(ErrorKind error) => error == ErrorKind.NotUnderstood || error.HidesReply() || error.SaysNotExecuted();
}
