using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>Carries out the steps of <see cref="CopyPlanner"/>, one at a time in the whole cluster, and only while all members run.</summary>
/// <remarks>
/// A copy moves in three stages: a spare copy joins the shard as a replica, replaces the old one in the quorum once it has all data, and the old one is
/// released. Each stage follows from what the nodes report. The data do not depend on this class: a master changes its quorum safely whatever it is told,
/// and a member refuses to leave.
/// </remarks>
internal sealed class CopyMover(
    NodeRoster roster, CopyLayoutReader layouts, IdleNodes idle, ShardLoads loads, ShardAssignmentTimeouts times, IShardAssignerHost effects)
{
    /// <summary>How long a step must have been due, unless a machine is filling up or a move is under way.</summary>
    private const long StableMs = 5_000;

    /// <summary>Masters move last, and not while machines are restarted one after the other, a disk stalls, or overload lets leases lapse.</summary>
    private const long StableBeforeHandoverMs = 30_000;

    /// <summary>An order that has had no effect is repeated ever more rarely, because a sentinel with another view may keep undoing it.</summary>
    private const int DoublingsMax = 8;

    private readonly ZoneLayoutReader _members = new(roster, times, effects);
    private readonly Dictionary<ShardNode, string> _arriving = [];
    private readonly HashSet<ShardNode> _unneeded = [];
    private readonly Dictionary<string, int> _attempts = new(StringComparer.Ordinal);
    private (string Order, long Since)? _due;
    private string? _order;
    private long? _unevenSince;

    /// <summary>Whether new steps may begin.</summary>
    public bool IsOn { get; set; } = true;

    /// <summary>The members of all shards if they all run and no copy is moving; otherwise null.</summary>
    public CopyLayout? Settled { get; private set; }

    /// <summary>The step that is due or under way, for an operator; null if there is none.</summary>
    public string? Step { get; private set; }

    /// <summary>The shard in which a copy is about to become a member; otherwise null.</summary>
    public string? DestinationOf(ShardNode node) => _arriving.GetValueOrDefault(node);

    /// <summary>Whether a copy that is no member has no reason to become one.</summary>
    public bool IsUnneeded(ShardNode node) => _unneeded.Contains(node);

    /// <summary>Gives the next order, if one is due.</summary>
    public void Tick(ClusterView view, long now)
    {
        _arriving.Clear();
        _unneeded.Clear();
        (Settled, Step, _order) = (null, null, null);
        if (roster.SharesMachines && _members.Read(view, now) is { } members && loads.FindAll(view, now) is { } all)
        {
            Plan(members, areLoadsExact: loads.AreExact(all, view), view, now);
        }
        else
        {
            _unevenSince = null;
        }

        _due = _order == _due?.Order ? _due : null;
    }

    private static string Describe(CopyMove move)
    {
        var purpose = move.Reason switch
        {
            CopyMoveReason.Zones => "spread it over the zones",
            CopyMoveReason.Room => "make room",
            _ => "spread the work",
        };
        return $"{move.Shard.Name}'s copy moves from {move.From.Address.Host} to {move.To.Address.Host}, to {purpose}";
    }

    private static ShardNode NodeOn(CopyMachine machine, ShardWithZones shard) =>
        shard.Members.First(member => member.Node.Address.WithCopy(0) == machine.Address).Node;

    private void Plan(ZoneLayout members, bool areLoadsExact, ClusterView view, long now)
    {
        var layout = layouts.ReadMembers(members, now);
        var (planner, shards) = (new CopyPlanner(layout), members.Shards.ToDictionary(shard => shard.Name));
        var others = members.Free.Where(free => free.ShardName.Length > 0 && !roster.IsUnwanted(free.Node.Node)).ToList();
        foreach (var (copy, name) in others)
        {
            var placed = layout.Shards.First(shard => shard.Name == name);
            var machine = layouts.MachineOf(copy.Node.Address);
            if (placed.Machines.Count == roster.NodesPerShard && !placed.Machines.Contains(machine) && planner.FindMove(placed, machine) is { } begun)
            {
                _arriving[copy.Node] = name;
                Switch(begun, copy.Node, shards[name], layout, view, now);
            }
            else
            {
                _unneeded.Add(copy.Node);
            }
        }

        if (_order is null && layout.Shards.FirstOrDefault(shard => shard.Machines.Count > roster.NodesPerShard) is { } crowded)
        {
            Trim(shards[crowded.Name], planner.ChooseSurplus(crowded), view, now);
        }
        else if (others.Count == 0 && !roster.HasAssignedSpare(now) && layout.Shards.All(shard => shard.Machines.Count == roster.NodesPerShard))
        {
            Begin(layout, shards, mayAct: IsOn && areLoadsExact && layout.Shards.All(shard => view.HasOrAwaitsSlots(shard.Name)), view, now);
        }
    }

    private void Begin(CopyLayout layout, Dictionary<string, ShardWithZones> shards, bool mayAct, ClusterView view, long now)
    {
        var planner = new CopyPlanner(layout);
        if (mayAct && planner.PlanMove() is { } move)
        {
            Join(move, shards[move.Shard.Name], view, now);
            return;
        }

        Settled = layout;
        if (mayAct && planner.PlanHandover() is var (shard, successor))
        {
            Step = $"{shard.Name}'s master moves to {successor.Address.Host}, to spread the masters";
            var isImpaired = shards[shard.Name].Members.Any(member => roster.ConditionOf(member.Node) is { IsImpaired: true });
            _unevenSince = isImpaired ? now : _unevenSince ?? now;
            if (now - _unevenSince >= StableBeforeHandoverMs)
            {
                HandOver(shards[shard.Name], successor, view, now);
            }
        }
        else if (mayAct)
        {
            _attempts.Clear();
            _unevenSince = null;
        }
    }

    private void Join(CopyMove move, ShardWithZones shard, ClusterView view, long now)
    {
        Step = Describe(move);
        var copy = idle.Prepare(move.To, view, now);
        var waitMs = move.Reason == CopyMoveReason.Room ? ShardAssignmentTimeouts.GatherMs : StableMs;
        if (IsDue($"join {move.To.Name} {shard.Name}", waitMs, isReady: copy is not null && IsInSync(shard, view, now), now))
        {
            effects.Log(Step);
            effects.Assign(copy!, shard.Name, [.. shard.Members.Take(roster.NodesPerShard - 1).Select(member => member.Node), copy!]);
            roster.NoteAssigned(copy!, now);
        }
    }

    private void Switch(CopyMove move, ShardNode copy, ShardWithZones shard, CopyLayout layout, ClusterView view, long now)
    {
        if (_order is not null)
        {
            return;
        }

        Step = Describe(move);
        if (!_members.IsInSync(copy, view.Find(shard.Name)!, now))
        {
            return;
        }

        if (move.From == move.Shard.Machines[0])
        {
            HandOver(shard, move.Shard.Machines.Skip(1).MinBy(layout.CountMasters)!, view, now);
        }
        else if (IsDue($"switch {copy}", ShardAssignmentTimeouts.GatherMs, IsInSync(shard, view, now), now))
        {
            SetMembers(shard, without: NodeOn(move.From, shard), copy);
        }
    }

    /// <summary>A failover can interrupt a replacement after the new member was added.</summary>
    private void Trim(ShardWithZones shard, CopyMachine surplus, ClusterView view, long now)
    {
        if (IsDue($"trim {shard.Name}", StableMs, IsInSync(shard, view, now), now))
        {
            SetMembers(shard, without: NodeOn(surplus, shard));
        }
    }

    private void HandOver(ShardWithZones shard, CopyMachine successor, ClusterView view, long now)
    {
        if (IsDue($"hand over {shard.Name} {successor.Name}", ShardAssignmentTimeouts.GatherMs, IsInSync(shard, view, now), now))
        {
            effects.Log($"{Step}: {NodeOn(successor, shard)} takes over");
            effects.HandOver(shard.Name, NodeOn(successor, shard));
        }
    }

    private void SetMembers(ShardWithZones shard, ShardNode without, params ShardNode[] added) => effects.SetMembers(
        shard.Members[0].Node, shard.Name, [.. shard.Members.Select(member => member.Node).Except([without]).Concat(added).Select(node => node.ToString())]);

    private bool IsInSync(ShardWithZones shard, ClusterView view, long now) =>
        shard.Members.All(member => _members.IsInSync(member.Node, view.Find(shard.Name)!, now) && roster.Nodes[member.Node].IsFresh(now));

    /// <summary>Notes that an order is wanted now, and returns whether it has been wanted for long enough to be given.</summary>
    private bool IsDue(string order, long waitMs, bool isReady, long now)
    {
        (_order, _due) = (order, _due?.Order == order ? _due : (order, now));
        var attempts = _attempts.GetValueOrDefault(order);
        if (!isReady || now - _due!.Value.Since < (waitMs << Math.Min(attempts, DoublingsMax)) + times.StaggerMs)
        {
            return false;
        }

        (_attempts[order], _due) = (attempts + 1, null);
        return true;
    }
}
