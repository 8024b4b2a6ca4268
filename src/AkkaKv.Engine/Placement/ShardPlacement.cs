using System.Text;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Upgrade;
using AkkaKv.Keyspace;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Placement;

/// <summary>The placement rules by which this shard's keys lie. A master takes them from the catalog, and writes them into its stream as a record.</summary>
/// <remarks>
/// Replicas and files get the rules only from that record, so they always have those that match their keys. A successor that has not heard of a change from
/// the sentinels still keeps to what its shard has confirmed.
/// </remarks>
public sealed class ShardPlacement : IKeyObserver
{
    private const int NoticeLevel = 2;

    private static readonly KeySlotGrouping PlainGrouping = new(KeySlot.Count, KeySlot.Of);

    private readonly KeyValueStore _store;
    private readonly IServerControl _server;
    private readonly ShardScope _scope;
    private readonly KeyLocks _locks;
    private readonly BlockedSessions _waiting;
    private readonly CommandEffects _effects;
    private readonly RouterResults _results;
    private readonly SlotOwnership _ownership;
    private readonly CatalogGate _catalogGate;
    private readonly IReplicationControl _replication;
    private readonly ForeignSlotKeys _foreignKeys;

    /// <summary>An offset of the stream behind the record of <see cref="State"/>; null until it is needed.</summary>
    private long? _stateOffset;
    private (PlacementState? State, SlotMap? Map, List<(int Carrier, string To)> Moves) _planned = (null, null, []);

    internal ShardPlacement(
        KeyValueStore store, IServerControl server, ShardScope scope, KeyLocks locks, BlockedSessions waiting, CommandEffects effects, RouterResults results,
        SlotOwnership ownership, CatalogGate catalogGate, IReplicationControl replication, ForeignSlotKeys foreignKeys)
    {
        _store = store;
        _server = server;
        _scope = scope;
        _locks = locks;
        _waiting = waiting;
        _effects = effects;
        _results = results;
        _ownership = ownership;
        _catalogGate = catalogGate;
        _replication = replication;
        _foreignKeys = foreignKeys;
    }

    /// <summary>The state that this shard uses.</summary>
    public PlacementState State => _scope.Placement;

    /// <summary>The catalog's state, as far as this node has heard.</summary>
    public PlacementState Agreed { get; set; } = new();

    /// <summary>The rules of <see cref="State"/>.</summary>
    public KeyPlacement Rules => _scope.Rules;

    /// <summary>
    /// The generation that a shard must have before it imports slots from this one; 0 for any. From a closed prefix the outcome must be known, because only
    /// a change that this shard has yet to confirm is stopped by the move.
    /// </summary>
    public long GenerationForImport => State.Generation + (State.IsClosed ? 1 : 0);

    /// <summary>Whether this is the only shard with slots, and has yet to learn or to place the keys that are used together.</summary>
    public bool IsLearningFirst { get; internal set; }

    /// <summary>The carrier slots of the running change that are not at their destinations yet, in all shards.</summary>
    public IReadOnlyList<(int Carrier, string To)> CarrierMoves
    {
        get
        {
            SlotMap? map = _scope.Cluster?.NewestMap;
            if (!ReferenceEquals(_planned.State, State) || !ReferenceEquals(_planned.Map, map))
            {
                bool areDue = State.Change?.Stage == RuleChangeStage.Moving && map is not null;
                _planned = (State, map, areDue ? PlacementPlanner.FindMoves(Rules, new KeyPlacement(State.Change!.Goal), map!) : []);
            }

            return _planned.Moves;
        }
    }

    /// <summary>Whether the catalog has a state that this shard has yet to take.</summary>
    internal bool IsStale => Agreed.Generation > State.Generation;

    /// <summary>The running check of an <see cref="EmptyPrefixChange"/>; usually null.</summary>
    internal MatchingKeyScan? Scan { get; set; }

    /// <summary>The running survey of a <see cref="PlacementChange"/>; usually null.</summary>
    internal PlacementSurvey? Survey { get; set; }

    /// <summary>The running measurement of the learned groups; usually null.</summary>
    internal SlotLoadScanner? GroupScan { get; set; }

    /// <summary>The end of this node's stream.</summary>
    internal long StreamOffset => _replication.Offset;

    bool IKeyObserver.IsWatching => false;

    /// <summary>Whether this master may begin a slot move: its rules hold until the move has ended, also at a successor. Call it between requests.</summary>
    /// <param name="confirmedOffset">How much of the stream a majority has.</param>
    public bool AllowsMove(long confirmedOffset)
    {
        bool isFenced = State.Change?.Stage == RuleChangeStage.Fenced || (IsStale && Agreed.Change?.Stage == RuleChangeStage.Fenced);
        return !isFenced && Agreed.RulesSince <= State.RulesSince && !_store.IsRecounting && (State.RulesSince == 0 || IsStateConfirmed(confirmedOffset));
    }

    /// <summary>Whether a majority has the record of <see cref="State"/>. Call it between requests.</summary>
    internal bool IsStateConfirmed(long confirmedOffset) => confirmedOffset >= (_stateOffset ??= StreamOffset);

    /// <summary>Does a little of the work that visits all keys; false if there is none.</summary>
    internal bool ContinueScans() => _store.RecountSome() || Scan?.Continue() == true || Survey?.Continue() == true || GroupScan?.MeasureSome() == true;

    /// <summary>At a master that may write, takes the catalog's state.</summary>
    internal void CatchUp(long nowMs)
    {
        // A round that has locked a matching key may still write it, and nothing may refuse that.
        if (!IsStale || !_results.MayRecord(nowMs) || (Agreed.IsClosed && IsLocked(Encoding.ASCII.GetBytes(Agreed.Changing))))
        {
            return;
        }

        _effects.CountChanges(1);
        _effects.PropagateRecord(new StreamRecord { Placement = Agreed });
        Apply(Agreed);
    }

    /// <summary>The record that rebuilds the state; none in a cluster that has never had a rule.</summary>
    internal IEnumerable<StreamRecord> GetRecords() => State.Generation == 0 ? [] : [new StreamRecord { Placement = State }];

    /// <summary>Applies the state of a record.</summary>
    internal void Apply(PlacementState state)
    {
        (PlacementState before, KeyPlacement rules) = (State, new KeyPlacement(state.Rules));
        bool areRulesNew = !rules.Equals(Rules);
        (_scope.Placement, _scope.Rules) = (state, areRulesNew ? rules : Rules);
        (Scan, Survey, _stateOffset) = (null, null, null);
        _catalogGate.Refresh();
        if (_scope.Cluster is not { } cluster)
        {
            return;
        }

        (cluster.Placement, cluster.ClosedPrefix) = (Rules, state.IsClosed ? Encoding.ASCII.GetBytes(state.Changing) : null);
        if (areRulesNew)
        {
            // A shard that has not taken part in the change has loaded a snapshot, or had no slots.
            bool hadNoKeys = before.IsClosed && before.Generation + 1 == state.Generation && state.EmptyShards.Contains(cluster.ShardName);
            _foreignKeys.BeforeRulesChange();
            _store.Regroup(GetGrouping(), hadNoKeys ? KeyRecount.None : before.Change is null ? KeyRecount.AtOnce : KeyRecount.InSlices);
            _ownership.PlacementChanged(cluster);
            _server.Log(NoticeLevel, $"The placement rules are now: {(Rules.Prefixes.Count > 0 ? Rules : "none")}");
        }

        // A client that is already blocked would otherwise write such a key when it is served, or go on waiting at the wrong shard.
        if (cluster.ClosedPrefix is { } closed)
        {
            _waiting.HoldBackWhere(wait => wait.Request.View.ToList().Any(argument => KeyPlacement.Matches(closed, argument)));
            _waiting.SlotsDecided();
        }
    }

    /// <summary>How the store counts the keys of each slot.</summary>
    internal KeySlotGrouping GetGrouping() => Rules.Prefixes.Count == 0 ? PlainGrouping : new(KeySlot.Count, Rules.SlotOf);

    void IKeyObserver.KeyChanged(ClientSession? by, Database database, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>A SWAPDB could carry keys past a scan, which therefore begins again.</summary>
    void IKeyObserver.AllKeysChanged(Database database) => (Scan, Survey) = (null, null);

    private bool IsLocked(byte[] prefix) =>
        _locks.All.Any(held => KeyLocks.KeysOf(held.Part).Any(key => KeyPlacement.Matches(prefix, key.Key.Span)));
}
