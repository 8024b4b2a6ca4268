using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Router;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Router.Harness;

/// <summary>
/// One <see cref="RouterLoop"/> with its masters and clients, on the test's thread and clock. Of three shards, the first has the keys hello, bar and b, the
/// second c, and the third foo and a.
/// </summary>
internal sealed class RouterSimulation : IRouterHost, IClock, IDisposable
{
    public const string Secret = "secret of the test";

    private readonly List<TestMaster> _nodes = [];
    private readonly List<TestMaster> _masters = [];
    private readonly List<FakeSocket> _sockets = [];
    private readonly List<string> _setup = [];
    private readonly Queue<(MasterAddress Master, RouterEndpoint Endpoint)> _connecting = new();
    private readonly Queue<Action> _posted = new();
    private readonly bool _hasSlots;
    private readonly bool _isTrusted;
    private long _lastId = 3_000_000;
    private bool _wantsTicks;
    private bool _wantsCron;
    private int _moves;
    private long _allocatedByFlushes;

    /// <summary>Starts masters and a router that knows them.</summary>
    /// <param name="shards">The number of shards; with one, the cluster has no slots.</param>
    /// <param name="isTrusted">Whether the masters know the router's secret.</param>
    /// <param name="limits">The router's limits.</param>
    /// <param name="status">The source of the cluster status that the router reports.</param>
    public RouterSimulation(int shards = 1, bool isTrusted = true, RouterLimits? limits = null, IClusterStatusSource? status = null)
    {
        (_hasSlots, _isTrusted) = (shards > 1, isTrusted);
        Map = SlotMap.Even([.. Enumerable.Range(0, shards).Select(index => $"shard{index}")]);
        Loop = new RouterLoop(this, new RouterSharedState(limits ?? new RouterLimits(), RouterSecret) { Status = status }, this, _hasSlots);
        _masters.AddRange(Map.Shards.Select(shard => AddNode(shard, isTrusted)));
        TellMasters();
        TellRouter();
    }

    public RouterLoop Loop { get; }

    public RotatingSecret RouterSecret { get; } = new(Secret);

    /// <summary>The present master of the first shard.</summary>
    public TestMaster Master => _masters[0];

    public SlotMap Map { get; private set; }

    public long MonotonicMs { get; private set; }

    public long Nanoseconds => MonotonicMs * 1_000_000;

    public long LeaseMs => MonotonicMs;

    public DateTimeOffset UtcNow => DateTimeOffset.UnixEpoch.AddMilliseconds(MonotonicMs);

    /// <summary>The connections that the router has open, to clients and masters.</summary>
    public int OpenSockets => _sockets.Count(socket => !socket.IsClosedByRouter);

    /// <summary>The managed memory that the router has allocated for input and output.</summary>
    public long AllocatedBytes => _allocatedByFlushes + _sockets.Sum(socket => socket.AllocatedBytes);

    /// <summary>Whether the sentinels say that all masters are down.</summary>
    public bool AreReportedDown { get; set; }

    private ClusterView View => ClusterView.Unknown.With(Map)
        .With([.. _masters.Select(master => new Shard(master.Shard, master.Epoch, master.Address with { IsDown = AreReportedDown }, []))]);

    public TestMaster this[int shard] => _masters[shard];

    /// <summary>Connects a new client. While all shards are up, its requests without keys go to the first shard.</summary>
    public RouterClient Connect()
    {
        _lastId += _masters.Count - 1 - (_lastId % _masters.Count);
        Loop.Begin();
        var endpoint = Loop.Accept("10.0.0.7:40000", "10.0.0.9:6379");
        var socket = new FakeSocket(endpoint);
        _sockets.Add(socket);
        endpoint.OnConnected(socket);
        Settle();
        return new RouterClient(this, socket);
    }

    /// <summary>Runs a command at every master, current and future.</summary>
    public void Configure(string line)
    {
        _setup.Add(line);
        _masters.ForEach(master => Assert.Equal("OK", master.Ask(line)));
    }

    /// <summary>Gives a shard a new, empty master and returns it. The former master is left unchanged.</summary>
    public TestMaster Replace(int shard = 0, bool? isTrusted = null, Action<TestMaster>? prepare = null, long passMs = 100)
    {
        var next = _masters[shard] = AddNode(_masters[shard].Shard, isTrusted ?? _isTrusted);
        TellMasters();
        _setup.ForEach(line => next.Ask(line));
        prepare?.Invoke(next);
        TellRouter();
        Pass(passMs);
        return next;
    }

    /// <summary>A shard's master dies and is replaced.</summary>
    public TestMaster Fail(int shard = 0)
    {
        Settle();
        _masters[shard].Kill();
        Settle();
        return Replace(shard);
    }

    /// <summary>Makes a shard's master a replica. The router learns of its successor a moment later.</summary>
    public TestMaster HandOver(int shard = 0)
    {
        _masters[shard].Demote();
        Settle();
        return Replace(shard);
    }

    /// <summary>
    /// Begins to move a key's hash slot to another shard. Only the router is notified, so that the source master does not delay requests for the slot.
    /// </summary>
    public void BeginMove(string key, int to)
    {
        var slot = KeySlot.Of(Encoding.ASCII.GetBytes(key));
        Map = Map.Begin(new SlotMove($"m{++_moves}", Map.OwnerOf(slot)!, Map.Shards[to], [new SlotRange(slot, slot)]))!;
        TellRouter();
    }

    /// <summary>Completes a slot move without transferring the keys, and notifies only the masters.</summary>
    public void CompleteMove()
    {
        Map = Map.Complete($"m{_moves}")!;
        TellMasters();
    }

    /// <summary>Moves a key's slot, and notifies the router and the masters.</summary>
    public void Move(string key, int to)
    {
        BeginMove(key, to);
        CompleteMove();
        Settle();
        TellRouter();
        Pass(100);
    }

    /// <summary>Completes a slot move without transferring the keys, and notifies only the router.</summary>
    public void CompleteMoveAtRouter()
    {
        Map = Map.Complete($"m{_moves}")!;
        TellRouter();
    }

    public void TellMasters() => _masters.ForEach(master => master.Node.Engine.Slots.Learn(View, master.Node.NowMs));

    /// <summary>Sends the current slot map to one shard's master only.</summary>
    public void Tell(int shard) => _masters[shard].Node.Engine.Slots.Learn(View, _masters[shard].Node.NowMs);

    public void TellRouter()
    {
        Loop.Begin();
        if (_hasSlots)
        {
            Loop.SetShards(View);
        }
        else
        {
            Loop.SetMaster(new MasterAddress(Master.Address.Host, Master.Address.Port, Master.Epoch));
        }

        Settle();
    }

    /// <summary>Lets router and masters work until nothing is left to do without time passing.</summary>
    public void Settle()
    {
        for (var round = 0; Work(); round++)
        {
            Assert.True(round < 10_000, "The router does not come to rest");
        }
    }

    /// <summary>Advances the simulated time, firing only the timers that the router has requested.</summary>
    public void Pass(long milliseconds)
    {
        var (tickMs, cronMs) = ((long)RouterLimits.TickInterval.TotalMilliseconds, (long)RouterLimits.CronInterval.TotalMilliseconds);
        for (var end = MonotonicMs + milliseconds; MonotonicMs < end; Settle())
        {
            MonotonicMs += tickMs;
            Loop.Begin();
            if (_wantsTicks)
            {
                _wantsTicks = Loop.Tick();
            }

            if (_wantsCron && MonotonicMs % cronMs == 0)
            {
                _wantsCron = Loop.Cron();
            }
        }
    }

    public void Dispose() => _nodes.ForEach(node => node.Dispose());

    void IRouterHost.Connect(MasterAddress master, RouterEndpoint endpoint, bool isBusy) => _connecting.Enqueue((master, endpoint));

    void IRouterHost.SuspectRoute(MasterAddress master)
    {
    }

    long IRouterHost.NextClientId() => ++_lastId;

    void IRouterHost.RequestTicks() => _wantsTicks = true;

    void IRouterHost.RequestCron() => _wantsCron = true;

    void IRouterHost.Post(Action work) => _posted.Enqueue(work);

    void IRouterHost.Warn(string message)
    {
        // Warnings are ignored, because the tests check what the client sees instead.
    }

    private TestMaster AddNode(string shard, bool isTrusted)
    {
        _nodes.Add(new TestMaster(shard, _nodes.Count, _hasSlots, isTrusted) { OnIndexChange = ShareIndexChange });
        return _nodes[^1];
    }

    /// <summary>Stands in for the catalog.</summary>
    private void ShareIndexChange(TestMaster first, OwnedRequestArguments request)
    {
        foreach (var node in _masters.Where(master => master.Shard != first.Shard).Select(master => master.Node))
        {
            var client = node.Connect();
            client.Line("CLIENT ROUTED 1000000");
            node.Engine.Execute(client.Session, request.View, node.NowMs);
            node.Engine.Disconnect(client.Session);
        }
    }

    private bool Work()
    {
        Loop.Begin();
        var hasWorked = _connecting.Count > 0;
        for (var count = _connecting.Count; count > 0; count--)
        {
            Open(_connecting.Dequeue());
        }

        while (_posted.TryDequeue(out var work))
        {
            work();
        }

        foreach (var socket in _sockets.ToArray())
        {
            hasWorked |= socket.Deliver();
        }

        hasWorked |= Loop.NeedsFlush;
        var before = GC.GetAllocatedBytesForCurrentThread();
        Loop.Flush();
        _allocatedByFlushes += GC.GetAllocatedBytesForCurrentThread() - before;
        foreach (var node in _nodes)
        {
            hasWorked |= node.Work();
        }

        return hasWorked;
    }

    private void Open((MasterAddress Master, RouterEndpoint Endpoint) wanted)
    {
        if (_nodes.Find(node => node.Address.Port == wanted.Master.Port) is not { IsDead: false } master)
        {
            wanted.Endpoint.OnClosed();
            return;
        }

        wanted.Endpoint.OnConnected(Accept(master, wanted.Endpoint, isChannel: false));
    }

    private FakeSocket Accept(TestMaster master, RouterEndpoint endpoint, bool isChannel)
    {
        var socket = new FakeSocket(endpoint, openChannel: user => Accept(master, user, isChannel: true)) { HasEnded = master.IsDead };
        _sockets.Add(socket);
        if (!master.IsDead)
        {
            master.Accept(socket, isChannel);
        }

        return socket;
    }
}
