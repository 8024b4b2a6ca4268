using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Router.Harness;

/// <summary>The test master's side of a connection from the router.</summary>
internal sealed class MasterLink : ISessionHost
{
    private readonly TestMaster _master;
    private readonly FakeSocket _socket;
    private readonly ClientSession _session;
    private readonly Queue<OwnedRequestArguments> _requests = new();
    private bool _isClosing;

    public MasterLink(TestMaster master, FakeSocket socket, bool isChannel)
    {
        (_master, _socket) = (master, socket);
        _session = master.Node.Engine.Connect(this, "10.0.0.9:50000", $"{master.Address}", master.Node.NowMs);
        _session.IsUnopenedChannel = isChannel;
    }

    public bool HasEnded => _socket.HasEnded;

    public bool OwesReplies => !_session.Output.IsEmpty;

    public ConnectionBufferSizes Buffers => default;

    public void OutputReady()
    {
        // Does nothing, because this fake connection checks for new output every time its Work method runs.
    }

    public void Close(string reason) => _isClosing = true;

    public bool Work()
    {
        if (_master.IsFrozen)
        {
            return false;
        }

        var hasWorked = Execute();
        if (!_master.HoldsReplies && !_session.Output.IsEmpty)
        {
            _socket.Write(_session.Output.ToArray());
            _session.Output.Clear();
            hasWorked = true;
        }

        if (!_isClosing && !_socket.IsClosedByRouter)
        {
            return hasWorked;
        }

        Drop(afterBytes: 0);
        return true;
    }

    /// <summary>Sends other bytes in place of the replies that are held back, if there are any.</summary>
    public void ReplaceReplies(string replies)
    {
        if (OwesReplies)
        {
            _session.Output.Clear();
            _socket.Write(Encoding.ASCII.GetBytes(replies));
        }
    }

    public void Drop(int afterBytes)
    {
        var held = _session.Output.ToArray();
        _socket.Write(held.AsSpan(0, Math.Min(afterBytes, held.Length)));
        _socket.HasEnded = true;
        _master.Node.Engine.Disconnect(_session);
    }

    private bool Execute()
    {
        var batch = new RequestBatch();
        Assert.NotEqual(ParseStatus.Error, new RequestParser().Parse([.. _socket.FromRouter], 0, _socket.FromRouter.Count, batch, out var consumed));
        _socket.FromRouter.RemoveRange(0, consumed);
        for (var i = 0; i < batch.Count; i++)
        {
            _requests.Enqueue(new OwnedRequestArguments(batch[i]));
        }

        var waiting = _requests.Count;
        while (!_isClosing && _session.Blocked is null && _requests.TryDequeue(out var request))
        {
            _master.OnRequest(string.Join(' ', Enumerable.Range(0, request.View.Count).Select(i => Encoding.Latin1.GetString(request.View[i]))));
            _isClosing |= _master.Node.Engine.Execute(_session, request.View, _master.Node.NowMs) == ExecutionResult.Close;
            if (_session.LastCommand is { Routing.To: RoutingTarget.IndexDefinitions } row
                && !IndexDropRequest.IsStep(row, request.View, IndexDropRequest.DeleteOption))
            {
                _master.OnIndexChange?.Invoke(_master, request);
            }
        }

        return _requests.Count < waiting;
    }
}
