using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Sentinel;
using AkkaKv.Simulation.Checkers;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Networking;

namespace AkkaKv.Simulation.DataNodes;

/// <summary>A data node: the replication cores with their effects performed, and as much of a server as sentinels and clients need.</summary>
internal sealed class DataNode : SimulatedProcess, IAcceptor
{
    private const long UpkeepPeriodMs = 1_000;

    private readonly SimulationRandom _random;
    private readonly List<Downlink> _downlinks = [];
    private readonly List<Endpoint> _clients = [];
    private readonly List<UpkeepEffect> _upkeepEffects = [];
    private StreamUpkeep _upkeep = new();
    private WaitDesk? _waits;
    private NodeLease? _lease;
    private NodeHandover? _handover;
    private KeyspaceWork? _work;
    private long _lastNumber;
    private (bool IsMaster, HostPort? Master, bool IsUp) _lastStatus;

    public DataNode(World world, HostPort address, HostPort? declaredMaster, SimulationRandom random)
        : base(world, $"d{address.Port % 100}")
    {
        Address = address;
        DeclaredMaster = declaredMaster;
        _random = random;
        History = new ReplicationHistory(new ReplicationBuffer(), ReplicationId.None);
    }

    public HostPort Address { get; }

    /// <summary>What its configuration file says; changes only where orders are remembered.</summary>
    public HostPort? DeclaredMaster { get; private set; }

    /// <summary>The last RDB file.</summary>
    public SavedSnapshot? Disk { get; set; }

    /// <summary>What the disk has about the quorum.</summary>
    public QuorumRecord? Record { get; set; }

    /// <summary>Whether the disk had everything when the last life ended, as with an append-only file.</summary>
    private bool _diskIsComplete;

    public DataNodeOptions Options => World.Options.Nodes;

    public NodeData Data { get; private set; } = new();

    public ReplicationHistory History { get; private set; }

    public ReplicaRoster Roster { get; private set; } = new();

    public Uplink? Uplink { get; private set; }

    /// <summary>Null in worlds without a quorum.</summary>
    public NodeQuorum? Quorum { get; private set; }

    public string RunId { get; private set; } = "";

    /// <summary>replica-priority: 0 is never promoted.</summary>
    public int Priority => Options.Priorities[Index % Options.Priorities.Count];

    public bool IsMaster => Uplink is null;

    public HostPort? MasterAddress => Uplink?.Master;

    /// <summary>Whether it would take a write now.</summary>
    public bool MayWrite => IsAlive && IsMaster && (!World.Options.Fencing || _lease!.IsHeld);

    /// <summary>Whether it may answer PSYNC: a replica that has no master to pass on has nothing to give.</summary>
    public bool CanServeReplicas => Uplink is null || Uplink.State.IsUp();

    public long MonotonicNow => Now;

    public SimulationRandom Random => _random;

    public Sabotage Sabotage => World.Sabotage;

    public void Accept(Endpoint endpoint)
    {
        switch (endpoint.Connection.Kind)
        {
            case ConnectionKind.Replication:
                _downlinks.Add(new Downlink(this, endpoint, ++_lastNumber));
                break;
            case ConnectionKind.Sentinel:
                _clients.Add(endpoint);
                _ = new InstanceSession(this, endpoint);
                break;
            case ConnectionKind.Client:
                _clients.Add(endpoint);
                endpoint.Received = payload =>
                {
                    if (payload is WriteRequest request)
                        Execute(request, error => endpoint.Send(new WriteReply(request.Number, error)));
                    else
                        Execute((ReadRequest)payload, endpoint.Send);
                };
                break;
            case ConnectionKind.Resp:
                _clients.Add(endpoint);
                _ = new RespSession(this, endpoint);
                break;
        }
    }

    /// <summary>A command takes so long.</summary>
    public void Work(long forMs) => _work?.Begin(forMs);

    /// <inheritdoc/>
    public override void DeliverFromConnection(int incarnation, Action action) => Deliver(incarnation, () =>
    {
        if (!_work!.Keeps(action))
            action();
    });

    /// <summary>Whether it gives its role away just now.</summary>
    public bool IsHandingOver => _handover is { IsUnderWay: true };

    /// <summary>FAILOVER TO host port TIMEOUT ms. Returns an error's text, or null.</summary>
    public string? BeginHandover(HostPort target, long timeoutMs, bool isForced = false) => _handover!.Begin(target, timeoutMs, isForced);

    /// <summary>The target has answered the request to take over.</summary>
    public void OnHandoverAnswered(bool accepted) => _handover?.Answered(accepted);

    /// <summary>Follows the replica that has everything, and asks it to take over.</summary>
    public void HandOverTo(HostPort target, TakeoverRequest takeover) => Follow(target, takeover);

    /// <summary>PSYNC … FAILOVER: the master gives its role to this replica. Returns why not, or null.</summary>
    public string? TakeOver(ReplicationId id, long offset, ReplicaHandshake handshake, Endpoint master, Downlink asking)
    {
        if (TakeoverRules.Refusal(IsMaster, Uplink is { WasUp: true }, History, id, offset, handshake) is { } refusal)
            return refusal;
        BecomeMaster(except: asking);
        World.Checks.Handovers.HasTakenOver(this, (DataNode)master.Process, master.Incarnation);
        return null;
    }

    /// <summary>REPLICAOF host port.</summary>
    public void Follow(HostPort master)
    {
        _handover?.Drop();
        Follow(master, TakeoverRequest.None);
    }

    private void Follow(HostPort master, TakeoverRequest takeover)
    {
        if (Uplink is { } present && present.Master == master)
            return;
        World.Trace.Note(Name, $"follows {master}");
        Uplink?.Stop();
        _waits?.RoleChanged();
        Quorum?.GiveUp();
        if (Uplink is null && takeover == TakeoverRequest.None)
            DisconnectClients();
        History.Follow();
        Quorum?.HistoryRenamed();
        Uplink = new Uplink(this, master, takeover);
        Quorum?.RoleChanged();
        Uplink.Start();
        if (Options.RemembersRole)
            DeclaredMaster = master;
        _lease?.RoleChanged();
        StatusMayHaveChanged();
    }

    /// <summary>REPLICAOF NO ONE.</summary>
    public void TakeRole()
    {
        _handover?.Drop();
        BecomeMaster();
    }

    /// <summary>From here on it takes writes.</summary>
    public void BecomeMaster(Downlink? except = null)
    {
        if (Uplink is null)
            return;
        Uplink.Stop();
        Uplink = null;
        ChoiceChecker.Promoted(World, this);
        NeedChecker.Promoted(World, this);
        Promote();
        DropReplicas(except);
        if (Options.RemembersRole)
            DeclaredMaster = null;
        Quorum?.RoleChanged();
        _lease?.RoleChanged();
        World.Statistics.Promotions++;
        World.Trace.Note(Name, $"is master, history {Short(History.Id)}:{History.Offset}");
        StatusMayHaveChanged();
    }

    /// <summary>Starts to keep history for the first replica.</summary>
    public void StartBacklog()
    {
        if (History.Buffer.IsActive)
            return;
        History.StartBacklog(NextId());
        World.Checks.History.Opened(this, History.Id, null, History.Offset, Data.Numbers);
    }

    /// <summary>Puts bytes into the stream that change no data.</summary>
    public void AppendToStream(ReadOnlySpan<byte> bytes, bool isMark = false)
    {
        if (!isMark && Quorum is { MayAppend: false })
            return;
        if (History.Buffer.IsActive)
            World.Checks.History.Produced(this, bytes, null);
        History.Buffer.Append(bytes);
        PumpReplicas();
    }

    /// <summary>Applies one command of the master's stream.</summary>
    public void Apply(in Arguments command)
    {
        long? number = null;
        if (command.Count == 3 && command[0].SequenceEqual("SET"u8))
        {
            number = WriteCommand.NumberOf(command[1]) ?? throw new InvariantViolation("stream", $"{Name} is to apply a SET of an unknown key");
            Data.Add(number.Value, command[2].Length);
        }
        else if (QuorumMark.TryRead(command) is null && !command.Raw.SequenceEqual(StreamCommands.Ping) && !command.Raw.SequenceEqual(StreamCommands.GetAck))
        {
            throw new InvariantViolation("stream", $"{Name} is to apply an unknown command");
        }
        World.Checks.History.Applied(this, command.Raw, number);
        History.Buffer.Append(command.Raw);
        if (number is null && QuorumMark.TryRead(command) is { } mark)
            Quorum?.Pass(mark, History.Offset);
        PumpReplicas();
    }

    /// <summary>A snapshot of the master was loaded.</summary>
    public void Adopt(NodeData data, ReplicationId id, long offset, long masterEpoch)
    {
        Data = data;
        DropReplicas();
        History.AdoptFullSync(id, offset);
        Quorum?.DataReplaced(masterEpoch);
        World.Statistics.FullSyncs++;
        World.Trace.Note(Name, $"has loaded {Short(id)}:{offset}, {data.Count} writes");
        World.Checks.History.Positioned(this, "a full resynchronisation");
    }

    /// <summary>The master lets this node continue.</summary>
    public void Continue(ReplicationId id)
    {
        if (History.AdoptContinue(id))
            DropReplicas();
        Quorum?.Standing.Continue();
        Quorum?.HistoryRenamed();
        World.Statistics.PartialSyncs++;
        World.Trace.Note(Name, $"continues {Short(History.Id)}:{History.Offset}");
        World.Checks.History.Positioned(this, "a partial resynchronisation");
    }

    /// <summary>A sentinel stands behind this master.</summary>
    public void OnLeaseGranted(LeaseGrant grant) => _lease?.OnGrant(grant);

    /// <summary>A life ends.</summary>
    /// <param name="keepsAll">Whether the disk has everything, as with an append-only file.</param>
    public void EndOfDisk(bool keepsAll)
    {
        if (keepsAll)
            Save();
        _diskIsComplete = keepsAll;
    }

    /// <summary>Whether it has everything that it ever confirmed, or will when it comes back.</summary>
    public bool RemembersAll => IsAlive ? Quorum is { Standing.IsWhole: true } : _diskIsComplete && Record is { IsWhole: true };

    public void Remove(Downlink downlink) => _downlinks.Remove(downlink);

    public void Remove(Endpoint client) => _clients.Remove(client);

    /// <summary>The node is a master no longer, or a sentinel sends CLIENT KILL TYPE normal: who would not notice by itself is disconnected.</summary>
    public void DisconnectClients()
    {
        foreach (var client in _clients.Where(client => client.Connection.Kind == ConnectionKind.Client).ToList())
        {
            client.Close();
            _clients.Remove(client);
        }
    }

    /// <summary>SAVE.</summary>
    public void Save() => Disk = new SavedSnapshot(
        Data, Data.Count, History.Buffer.IsActive ? History.Id : ReplicationId.None, History.Buffer.IsActive ? History.Offset : 0);

    /// <summary>Tells the sentinels what this node is, if that is another thing than before and nodes do that at all.</summary>
    public void StatusMayHaveChanged()
    {
        var status = (IsMaster, MasterAddress, Uplink?.State.IsUp() ?? false);
        if (!Options.PushesStatus || status == _lastStatus)
            return;
        _lastStatus = status;
        World.TellSentinels(this, new NodeStatus(
            Address,
            RunId,
            IsMaster ? InstanceRole.Master : InstanceRole.Replica,
            MasterAddress,
            Uplink?.State.IsUp() ?? false,
            Uplink?.DownMs ?? 0,
            History.Offset,
            Priority)
        {
            Quorum = QuorumReport(),
        });
    }

    /// <summary>What the node tells the sentinels as a member of the quorum.</summary>
    public QuorumReport? QuorumReport() => Quorum is { Standing: { IsOn: true } standing }
        ? new QuorumReport(standing.Name, standing.Epoch, standing.IsWhole, standing.Members) { IsCutOff = Quorum.Leadership is { IsCutOff: true } }
        : null;

    /// <summary>The master needs a lease of at least this epoch.</summary>
    public void AskForEpoch(long epoch) => _lease?.AskForEpoch(epoch);

    /// <summary>A replica cannot have more than its master.</summary>
    public void OnAcknowledged(long replica, long offset)
    {
        if (offset > History.Offset)
            throw new InvariantViolation("acknowledgement", $"a replica of {Name} confirmed {offset}, but there are {History.Offset} bytes");
        _waits?.Changed();
        Quorum?.Leadership?.Acknowledge(replica, offset);
        Quorum?.Advance();
        _handover?.Watch();
    }

    /// <summary>Who is counted as having a write has it.</summary>
    public void CheckConfirmed(long number, int replicas)
    {
        var having = World.Checks.History.CountHaving(number, except: this);
        // As in Redis a replica counts once per link, and the link of its former life may still stand.
        var ports = Replicas().Select(replica => replica.Port).ToList();
        var seenTwice = ports.Count - ports.Distinct().Count();
        if (replicas - seenTwice > having)
            throw new InvariantViolation("acknowledgement", $"{Name} counts {replicas} replicas that have write {number}, but {having} do");
    }

    public void Log(string text) => World.Trace.Note(Name, text);

    /// <summary>Opens a connection for replication.</summary>
    public Endpoint Connect(HostPort master) => World.Network.Connect(this, World.NodeAt(master), ConnectionKind.Replication);

    public IReadOnlyList<ReplicaView> Replicas() => Roster.Views(Now);

    public static string Short(ReplicationId id) => id.ToString()[..6];

    protected override void OnStart()
    {
        Data = new NodeData();
        Roster = new ReplicaRoster();
        _waits = new WaitDesk(this);
        _work = new KeyspaceWork(World, this);
        _upkeep = new StreamUpkeep(Options.PingPeriodMs, Options.BacklogTtlMs);
        _lastStatus = default;
        RunId = Convert.ToHexStringLower(_random.Bytes(20));
        History = new ReplicationHistory(new ReplicationBuffer { SizeMax = Options.BacklogBytes }, NextId());
        Quorum = World.Options.HasQuorum ? new NodeQuorum(World, this) : null;
        Restore();
        _lease = null;
        _handover = null;
        Quorum?.RoleChanged();
        if (DeclaredMaster is { } master)
            Follow(master);
        _lease = new NodeLease(World, this);
        _lease.RoleChanged();
        _handover = new NodeHandover(World, this);
        After(UpkeepPeriodMs, Upkeep);
        if (Options.SavePeriodMs > 0)
            After(_random.Between(0, Options.SavePeriodMs), SaveNowAndThen);
        StatusMayHaveChanged();
    }

    protected override void OnEnd()
    {
        _downlinks.Clear();
        _clients.Clear();
        Uplink = null;
    }

    private void Restore()
    {
        LoadDisk();
        Quorum?.Restore(Record, _diskIsComplete);
        if (Disk is null or { Id.IsNone: true } || DeclaredMaster is not null)
            return;
        // A master goes on under a new id, for others may have more of the old history than its file has.
        History.Follow();
        Promote();
    }

    private void LoadDisk()
    {
        if (Disk is not { } saved)
        {
            World.Checks.History.Opened(this, History.Id, null, 0, []);
            return;
        }
        Data = NodeData.FromRdb(saved.Rdb);
        if (saved.Id.IsNone)
        {
            World.Checks.History.Opened(this, History.Id, null, 0, Data.Numbers);
            return;
        }
        History.Restore(saved.Id, saved.Offset);
        World.Checks.History.Positioned(this, "a restart");
    }

    private void Promote()
    {
        var (before, offset) = (History.Id, History.Offset);
        History.Promote(NextId());
        Quorum?.HistoryRenamed();
        World.Checks.History.Opened(this, History.Id, before, offset, Data.Numbers);
    }

    /// <summary>Executes a client's write, or says why not; later, if the node is about to give its role away.</summary>
    public void Execute(WriteRequest request, Action<string?> answer)
    {
        if (!IsMaster)
        {
            answer("READONLY You can't write against a read only replica.");
            return;
        }
        if (_handover!.HoldsBack(() => Execute(request, answer)))
            return;
        if (!MayWrite)
        {
            answer("READONLY This master has no lease.");
            return;
        }
        if (Quorum is { MayAppend: false })
        {
            answer("READONLY This master does not know yet whether it has everything.");
            return;
        }
        World.Checks.Writers.MayWrite(World, this);
        if (World.Sabotage != Sabotage.MasterForgetsWrites || request.Number % 10 != 0)
        {
            var bytes = WriteCommand.Encode(request.Number, request.ValueLength);
            Data.Add(request.Number, WriteCommand.LengthOfValue(request.Number, request.ValueLength));
            World.Checks.History.Produced(this, bytes, request.Number);
            History.Buffer.Append(bytes);
            World.Checks.Writes.Executed(this, request.Number);
        }
        PumpReplicas();
        if (Quorum is { } quorum)
            quorum.Hold(answer);
        else if (request.ReplicasNeeded > 0)
            _waits!.Begin(answer, request.Number, request.ReplicasNeeded);
        else
            answer(null);
    }

    /// <summary>Reads everything; answered when a majority has what was read.</summary>
    private void Execute(ReadRequest request, Action<ReadReply> answer)
    {
        if (Quorum is not { MayAppend: true } quorum || !MayWrite)
        {
            answer(new ReadReply(request, null));
            return;
        }
        var read = Data.Numbers.ToList();
        quorum.Hold(error => answer(new ReadReply(request, error is null ? read : null)));
    }

    private void Upkeep()
    {
        _upkeepEffects.Clear();
        if (IsHandingOver)
        {
            After(UpkeepPeriodMs, Upkeep);
            return;
        }
        Quorum?.Look();
        _upkeep.Step(Now, IsMaster, Roster.Count, History.Buffer.IsActive, _upkeepEffects);
        foreach (var effect in _upkeepEffects)
        {
            if (effect == UpkeepEffect.AppendPing)
            {
                AppendToStream(StreamCommands.Ping);
                continue;
            }
            // A quorum needs an offset, whoever is there.
            if (Quorum is not null)
                continue;
            History.StopBacklog(NextId());
            World.Checks.History.Opened(this, History.Id, null, History.Offset, Data.Numbers);
        }
        After(UpkeepPeriodMs, Upkeep);
    }

    private void SaveNowAndThen()
    {
        Save();
        After(Options.SavePeriodMs, SaveNowAndThen);
    }

    private void PumpReplicas()
    {
        for (var index = _downlinks.Count - 1; index >= 0; index--)
            _downlinks[index].Pump();
    }

    /// <summary>All of them must come again.</summary>
    public void DropReplicas(Downlink? except = null)
    {
        foreach (var downlink in _downlinks.Where(downlink => downlink != except).ToList())
            downlink.Close("the history of this node changed");
    }

    private ReplicationId NextId() => ReplicationId.FromRandom(_random.Bytes(ReplicationId.RandomLength));
}
