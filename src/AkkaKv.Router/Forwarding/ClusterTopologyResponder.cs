using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Decides whether one client of a machine of <c>akkakv start</c> is shown a <see cref="OneNodeCluster"/>, and answers it then.</summary>
/// <remarks>
/// Some libraries ask the same questions to find out the server's mode. If they got an answer, they would refuse SELECT and keys of several slots. So they are
/// recognised by what they have sent before, and their request goes to a master, which replies that cluster support is disabled.
/// </remarks>
internal sealed class ClusterTopologyResponder(RoutedClient client, HostPort router)
{
    private bool _detectsMode;
    private bool _hasSentInfo;

    /// <summary>Notes what a request shows about the client's library. Returns whether the router answers the request.</summary>
    public bool Takes(RoutedRequest request)
    {
        var command = request.Command;
        if (command.Name == "info")
        {
            _hasSentInfo = true;
        }
        else if (command.Name == "client|setinfo" || command == RoutedCommand.Unknown)
        {
            _detectsMode |= ShowsDetection(client.Loop.Requests.Parse(request));
        }

        // Every version of StackExchange.Redis sends INFO and then CLUSTER NODES. The other questions may follow INFO, as ioredis's Cluster sends them.
        return OneNodeCluster.Answers(command) && request.Transaction is null && !_detectsMode && !(_hasSentInfo && command.Name == "cluster|nodes");
    }

    /// <summary>Answers a request that has passed the ACL check.</summary>
    public void Answer(RoutedRequest request)
    {
        // A router may have a plain port and one with TLS, and the client must stay with its kind.
        var port = int.TryParse(client.LocalAddress.AsSpan(client.LocalAddress.LastIndexOf(':') + 1), out var used) ? used : router.Port;
        client.Replies.Answer(request, OneNodeCluster.Describe(request.Command, router with { Port = port }, client.State.IsResp3));
    }

    /// <summary>StackExchange.Redis also asks whether the server is a sentinel. valkey-go calls itself "valkey".</summary>
    private static bool ShowsDetection(in RequestArguments request) => Ascii.EqualsIgnoreCase(request[0], "sentinel"u8)
        || (request.Count == 4 && Ascii.EqualsIgnoreCase(request[2], "lib-name"u8)
            && (request[3].StartsWith("SE.Redis"u8) || request[3].SequenceEqual("rueidis"u8) || request[3].SequenceEqual("valkey"u8)));
}
