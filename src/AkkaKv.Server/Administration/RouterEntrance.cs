using System.Diagnostics;
using AkkaKv.Actors.Remoting;
using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Administration;

/// <summary>Reaches data nodes and sentinels through the router of any machine, as the user who logs in.</summary>
internal sealed class RouterEntrance : IMachineEntrance
{
    /// <summary>Longer than a router tries to reach a node.</summary>
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(6);

    /// <summary>How long a machine that has just started may take to learn the roster and the users.</summary>
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly MachineRouters _routers;
    private readonly TlsContext? _tls;
    private readonly string[] _login;

    private RouterEntrance(HostPort router, TlsContext? tls, string[] login) => (_routers, _tls, _login) = (new MachineRouters(router), tls, login);

    /// <inheritdoc/>
    public IReadOnlyList<MachineAddresses> Machines { get; private set; } = [];

    /// <summary>Logs in at a machine's router. Returns null if the address is anything else, or does not answer.</summary>
    /// <exception cref="AdminException">The router refuses the user.</exception>
    public static async Task<RouterEntrance?> TryOpenAsync(HostPort address, TlsContext? tls, string[] login)
    {
        var entrance = new RouterEntrance(address, tls, login);
        if (!await entrance.IsRouterAsync(address).ConfigureAwait(false))
        {
            return null;
        }

        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(PollInterval).ConfigureAwait(false))
        {
            try
            {
                (await entrance.ConnectAsync(node: "").ConfigureAwait(false)).Dispose();
                return entrance.Machines.Count > 0 ? entrance : throw new AdminException($"{address} lists no machines. Check the address");
            }
            catch (AdminException failure) when (failure.IsTransient && waited.Elapsed < StartMax)
            {
                // The next attempt may succeed.
            }
        }
    }

    /// <inheritdoc/>
    public Task<RespClient> ConnectAsync(HostPort node) => ConnectAsync(node.ToString());

    private async Task<bool> IsRouterAsync(HostPort address)
    {
        try
        {
            (RespClient client, RespValue reply) = await AskAsync(address, OperatorRequest.Probe).ConfigureAwait(false);
            client.Dispose();
            return reply.Text == OperatorRequest.ProbeReply;
        }
        catch (AdminException)
        {
            return false;
        }
    }

    private async Task<RespClient> ConnectAsync(string node)
    {
        AdminException? firstFailure = null;
        foreach (HostPort router in _routers.InOrder)
        {
            (RespClient Client, RespValue Reply) answer;
            try
            {
                answer = await AskAsync(router, new OperatorRequest(node, _login).ToWords()).ConfigureAwait(false);
            }
            catch (AdminException failure)
            {
                firstFailure ??= failure;
                _routers.PutLast(router);
                continue;
            }

            if (answer.Reply.IsError)
            {
                answer.Client.Dispose();
                throw AdminException.OfReply(router, answer.Reply.Text);
            }

            List<MachineAddresses> listed = MachineAddresses.Read(answer.Reply);
            _routers.Learn(router, listed);

            // Each router lists its own machine first, so only the first list says which one the user has named.
            Machines = Machines.Count > 0 ? Machines : listed;
            return answer.Client;
        }

        throw firstFailure!;
    }

    private async Task<(RespClient, RespValue)> AskAsync(HostPort router, string[] request)
    {
        using var deadline = new CancellationTokenSource(AnswerMax);
        RespClient? client = null;
        try
        {
            client = await RespClient.ConnectAsync(router, _tls, deadline.Token).ConfigureAwait(false);
            return (client, await client.CallAsync(deadline.Token, request).ConfigureAwait(false));
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            client?.Dispose();
            throw AdminException.OfConnection(router, e, AnswerMax);
        }
    }
}
