using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Slots;

/// <summary>A master of a shard in a <see cref="SlotWorld"/>. Its process may end and start again, and for a while two may take themselves for the master; all data of the shard are theirs at once.</summary>
internal sealed class SlotMaster(SlotWorld world, string shard, int number)
{
    private WriteLease? _lease;
    private SlotRights _rights = New(world, shard);
    private SlotMover? _mover;
    private int _starts;

    public string Name => $"master {number} of {shard}";

    public bool IsRunning => _lease is not null;

    public string Shard => shard;

    public SlotMap? Map => _rights.Map;

    public void Start()
    {
        if (_lease is not null)
            return;
        _rights = New(world, shard);
        _mover = new SlotMover(world, this, _rights);
        _lease = new WriteLease(shard, $"{shard}/{number}/{++_starts}", 1, new HostPort(shard, number), world.NowMs);
        Ask(_starts);
        Work(_starts);
    }

    public void Stop() => _lease = null;

    /// <summary>Begins to move a slot to another shard, if it can.</summary>
    public void Move(int slot, string to) => _mover?.Begin(slot, to);

    /// <summary>Whether it would execute a write of this slot now.</summary>
    public bool Serves(int slot) =>
        _lease is { } lease && world.NowMs < lease.HeldUntil && _rights.Map is { } map && map.Version >= lease.SlotMap && _rights.Owns(slot)
        && (world.Mistake == SlotMistake.SlotsAreServedAtOnce || !_rights.IsAwaited(slot, world.NowMs))
        && (world.Mistake == SlotMistake.MovedSlotsAreServed || !_rights.IsMovedByAnother(slot)) && _mover is { } mover && !mover.Holds(slot);

    public void Learn(SlotMap map)
    {
        if (_lease is not null)
            _rights.Learn(map, world.NowMs);
    }

    public void OnGrant(LeaseGrant grant) => _lease?.OnGrant(grant, world.NowMs);

    /// <inheritdoc/>
    public override string ToString() => _lease is { } lease
        ? $"{Name}: lease for {lease.HeldUntil - world.NowMs} ms by version {lease.SlotMap}, knows {_rights.Map?.Version}"
        : $"{Name}: not running";

    private static SlotRights New(SlotWorld world, string shard) => new(shard, SlotWorld.LeaseMs);

    private void Work(int start)
    {
        if (_lease is null || start != _starts)
            return;
        _mover!.Work();
        world.Events.AfterMs(world.Random.Between(20, 200), () => Work(start));
    }

    private void Ask(int start)
    {
        if (_lease is not { } lease || start != _starts)
            return;
        if (lease.Ask(world.NowMs) is { } request)
        {
            foreach (var sentinel in world.Sentinels)
                world.Send(Name, sentinel.Name, () => sentinel.OnLease(this, request));
        }

        world.Events.AfterMs(Math.Max(1, lease.NextDeadline - world.NowMs), () => Ask(start));
    }
}
