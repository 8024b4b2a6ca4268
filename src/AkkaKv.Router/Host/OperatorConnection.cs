using System.Text;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>
/// A tool's connection after its <see cref="OperatorRequest"/>. The router passes its bytes to one of the cluster's data nodes or sentinels, and reads each
/// side only as fast as the other takes them.
/// </summary>
/// <remarks>
/// The data node of the chosen machine checks the login and the rights, so no master is needed. A sentinel does not have the users. For it, the connection to
/// that data node stays open beside the other, and ends both when the user is deleted.
/// </remarks>
internal sealed class OperatorConnection(RouterLoopHost host, RouterContext context, RouterSharedState common, IRouterSocket client, string clientAddress)
    : RouterEndpoint
{
    private const int KeepaliveSeconds = 10;

    /// <summary>Anybody can begin a set-up, and each costs a TLS handshake. A backup asks all machines at once.</summary>
    private const int SetUpsMax = 128;

    /// <summary>Shorter than the time for which tools wait, so that they can tell a dead node from a dead router.</summary>
    private static readonly TimeSpan SetUpTimeout = TimeSpan.FromSeconds(4);

    /// <summary>The administrative command that every backup needs. At a data node, the user's own rules then decide about each request.</summary>
    private static readonly string[][] DataNodeRights = [["CHECKPOINT", "NODES"]];

    /// <summary>What a member may do at a sentinel: have slots moved, and have a machine forgotten.</summary>
    private static readonly string[][] SentinelRights = [["CLUSTER", "LEAVE", "ON"], ["CLUSTER", "FORGET", "node"]];

    private readonly List<OperatorLink> _links = [];
    private readonly OutputBuffer _passed = new();
    private OperatorLink? _open;
    private IDisposable? _deadline;
    private string _node = "";
    private bool _isPaused = true;
    private bool _hasEnded;

    public override bool WantsInput => !_isPaused;

    public void Begin(OperatorRequest? request)
    {
        if (request is null)
        {
            End(reply => reply.Literal(Encoding.ASCII.GetBytes($"+{OperatorRequest.ProbeReply}\r\n")));
            return;
        }

        // The requested address is only compared, so no caller chooses where the router connects.
        _node = request.Node;
        var copy = HostPort.TryParse(_node, out var named) ? CopyPorts.CopyOf(named.Port) : 0;
        if (common.Machines.FirstOrDefault(one => _node.Length == 0 || _node == one.DataNode.WithCopy(copy).ToString() || _node == one.Sentinel.ToString())
            is not { } machine)
        {
            End(reply => reply.Error("TRYAGAIN The router knows no such data node or sentinel"u8));
            return;
        }

        if (host.Operators.Count(other => other._open is null) >= SetUpsMax)
        {
            End(reply => reply.Error("TRYAGAIN Too many tools are connecting"u8));
            return;
        }

        var isSentinel = _node == machine.Sentinel.ToString();
        var dataNode = machine.DataNode.WithCopy(copy);
        _node = isSentinel ? _node : dataNode.ToString();
        host.Operators.Add(this);
        _deadline = context.Machine.Workers.RunAfter(SetUpTimeout, () => host.Run(EndUnlessOpen));
        List<string[]> setUp = [["CLIENT", "ROUTED", "OPERATOR", clientAddress]];
        if (request.Login.Length > 0)
        {
            setUp.Add(request.Login);
        }

        setUp.AddRange((isSentinel ? SentinelRights : DataNodeRights).Select(right => (string[])["CLIENT", "ROUTED", "CHECK", .. right]));
        Connect(new ConnectRequest(dataNode.Host, dataNode.Port, context.LinkTls), [.. setUp], isSentinel ? ConnectToSentinel : Open);

        void ConnectToSentinel(OperatorLink _) => Connect(new ConnectRequest(machine.Sentinel.Host, machine.Sentinel.Port), [["PING"]], Open);
    }

    public override void OnConnected(IRouterSocket socket)
    {
    }

    public override int OnInput(byte[] buffer, int start, int end)
    {
        if (_open is null || _hasEnded)
        {
            return start;
        }

        _passed.Write(buffer.AsSpan(start..end));
        _open.Send(_passed);
        _isPaused = _open.UnsentBytes >= OperatorLink.BacklogBytesMax;
        return end;
    }

    public override void OnEndOfInput() => Close();

    public override void OnDrained() => _open?.Resume();

    public override void OnClosed() => Close();

    /// <summary>Ends the connection, and drops what either side has not got yet.</summary>
    public void Close()
    {
        Release();
        client.Close();
    }

    private void Connect(ConnectRequest request, string[][] setUp, Action<OperatorLink> then) =>
        context.Routes.Connect(request with { IsLongLived = true, Timeout = SetUpTimeout }, result => host.Run(() =>
        {
            if (!result.IsConnected || _hasEnded)
            {
                result.Socket?.Dispose();
                EndUnlessOpen();
                return;
            }

            result.Socket.SetKeepalive(KeepaliveSeconds);
            var link = new OperatorLink(result.Socket, context.Traffic, host)
            {
                Accepted = then,
                Refused = error => End(reply => reply.Error(error)),
                Drained = ResumeClient,
                Ended = OnLinkEnded,
            };
            _links.Add(link);
            link.Begin(new MemberProof(common.Secret, new HostPort(request.Host, request.Port), HasPassword: true), setUp, context.Machine.Workers);
        }));

    private void Open(OperatorLink link)
    {
        if (_hasEnded)
        {
            return;
        }

        _deadline?.Dispose();
        var reply = new ReplyWriter(new OutputBuffer());
        MachineAddresses.Write(reply, common.Machines);
        client.Send(reply.Output);
        (_open = link).PassInputTo(client);
        ResumeClient();
    }

    private void ResumeClient()
    {
        if (_isPaused && !_hasEnded && _open is { UnsentBytes: < OperatorLink.BacklogBytesMax })
        {
            _isPaused = false;
            client.ResumeInput();
        }
    }

    private void OnLinkEnded()
    {
        EndUnlessOpen();
        End(_ => { });
    }

    private void EndUnlessOpen()
    {
        if (_open is null)
        {
            End(reply => reply.Error($"TRYAGAIN The router cannot reach {_node}"));
        }
    }

    /// <summary>Ends the connection once the client has got all its replies.</summary>
    private void End(Action<ReplyWriter> writeLast)
    {
        if (_hasEnded)
        {
            return;
        }

        Release();
        var reply = new ReplyWriter(new OutputBuffer());
        writeLast(reply);
        client.SendAndClose(reply.Output);
    }

    private void Release()
    {
        (_hasEnded, _isPaused) = (true, true);
        _deadline?.Dispose();
        host.Operators.Remove(this);
        foreach (var link in _links)
        {
            link.DiscardOutputOnClose();
            link.Close();
        }

        _links.Clear();
    }
}
