namespace AkkaKv.Slots;

/// <summary>
/// Places for data nodes in a cluster whose shards nobody declares: newcomers become what is missing, a node that is away for long is replaced, and a shard whose nodes stop gives its slots away before.
/// </summary>
/// <remarks>
/// Nothing is safe only because a sentinel does it: who writes is decided by leases, and who has which slots by the slot map. So the sentinels need not agree on places. They take turns: each acts some seconds later than
/// the one before it in the list of voters, and finds nothing left to do when that one has done it.
/// </remarks>
/// <param name="effects">What it does.</param>
/// <param name="nodesPerShard">So many nodes make a shard.</param>
/// <param name="replaceAfterMs">So long a node is away before another one gets its place.</param>
/// <param name="turn">This sentinel's place among the voters, from 0.</param>
public sealed class ShardPlaces(IPlaceEffects effects, int nodesPerShard, long replaceAfterMs, int turn)
{
    private const long LookEveryMs = 500;

    /// <summary>What a node has said last. It may have got another place since, and is not to lose that.</summary>
    private const long FreshMs = 1_200;

    /// <summary>Nodes speak every second. One that was silent for so long is not there.</summary>
    private const long SilenceMaxMs = 5_000;

    /// <summary>Nodes that are started or stopped together are to be seen together.</summary>
    private const long GatherMs = 1_000;

    /// <summary>A node that has been heard for so long has also named the members of its quorum, if it has one.</summary>
    private const long IntroducedMs = 2_000;

    /// <summary>A sentinel that has just started lets no node stop and forgets no shard: it has yet to hear of the shards and their quorums.</summary>
    private const long WarmUpMs = 3_000;

    /// <summary>So much later than the sentinel before it each one acts.</summary>
    private const long TurnMs = 3_000;

    /// <summary>A node that has got its place starts anew, and is heard of again within this time.</summary>
    private const long RestartMs = 15_000;

    /// <summary>A shard that has had no slots for so long is over, and its nodes are free.</summary>
    private const long EmptyMaxMs = 15_000;

    private readonly long _turnMs = TurnMs * turn;
    private readonly Dictionary<ShardNode, HeardNode> _nodes = [];
    private readonly Dictionary<ShardNode, (long Since, long AskedAt)> _leaving = [];
    private readonly Dictionary<string, long> _emptied = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _relieved = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _incompleteSince = new(StringComparer.Ordinal);
    private readonly Dictionary<ShardNode, long> _surplusSince = [];
    private readonly Dictionary<string, long> _emptySince = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Shard, string Node), long> _awaySince = [];
    private readonly Dictionary<string, IReadOnlyList<string>> _counting = new(StringComparer.Ordinal);
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly HashSet<ShardNode> _mayLackWrites = [];
    private bool _isNew;
    private long _lookAt;
    private long? _readySince;
    private long? _startedAt;

    /// <summary>Whether a shard is giving its slots away, because its nodes are told to stop.</summary>
    public bool IsEmptied(string shardName, long now) => _emptied.TryGetValue(shardName, out var at) && now - at < SilenceMaxMs;

    /// <summary>Whether a shard is over: it has been in the slot map, has no slots any more, and its master was forgotten. A node that comes back from there loses its place.</summary>
    public static bool IsOver(string shardName, ClusterView view) =>
        view.Map is { } map && map.Shards.Contains(shardName) && view.Find(shardName) is null && map.RangesOf(shardName).Count == 0 && !map.Moves.Any(move => move.To == shardName);

    /// <summary>A data node says who it is, every second.</summary>
    /// <param name="node">The node.</param>
    /// <param name="shardName">The shard that it belongs to; empty: it has no place.</param>
    /// <param name="now">The time.</param>
    public void Hear(ShardNode node, string shardName, long now)
    {
        var isSame = _nodes.TryGetValue(node, out var known) && known.ShardName == shardName && now - known.HeardAt < SilenceMaxMs;
        _nodes[node] = isSame ? known! with { HeardAt = now } : new HeardNode(shardName, now, now);
        if (known is not null && known.ShardName != shardName)
            _nodes[node] = _nodes[node] with { PlaceChangedAt = now };
        if (shardName.Length > 0)
            _names.Add(shardName);
        if (!IsLeaving(node, now))
            _leaving.Remove(node);
    }

    /// <summary>A data node reports its standing in its shard's quorum.</summary>
    /// <param name="node">The node.</param>
    /// <param name="isWhole">Whether it has every write that it ever confirmed.</param>
    /// <param name="members">Who counted when it last heard from a master; empty: it never did. This stands in until the shard's master reports.</param>
    public void HearStanding(ShardNode node, bool isWhole, IReadOnlyList<string> members)
    {
        if (!_nodes.TryGetValue(node, out var heard))
            return;
        if (isWhole)
            _mayLackWrites.Remove(node);
        else
            _mayLackWrites.Add(node);
        if (members.Count > 0 && heard.ShardName.Length > 0)
            _counting.TryAdd(heard.ShardName, members);
    }

    /// <summary>A node that has not heard from a master since it lost its data names the members of its configuration. They may be out of date, so they only keep spares from other shards.</summary>
    public void HearConfiguredMembers(ShardNode node, IReadOnlyList<string> members)
    {
        if (_nodes.TryGetValue(node, out var heard))
            _nodes[node] = heard with { ConfiguredMembers = members };
    }

    /// <summary>A master says who counts in its quorum, and is told who is to.</summary>
    public void Hear(ShardNode master, IReadOnlyList<string> members, ClusterView view, long now)
    {
        if (!_nodes.TryGetValue(master, out var node) || view.Find(node.ShardName) is not { } shard || shard.Master.Id != master.Id)
            return;
        _counting[shard.Name] = members;
        var alive = shard.Nodes.Where(one => !one.IsDown).Select(one => one.ToString()).ToList();
        var gone = new HashSet<string>(StringComparer.Ordinal);
        var isRelieved = IsRelieved(shard.Name, now);
        foreach (var member in members)
        {
            if (isRelieved && shard.Nodes.Any(one => one.ToString() == member && IsLeaving(one, now)))
                gone.Add(member);
            else if (alive.Contains(member))
                _awaySince.Remove((shard.Name, member));
            else if (!_awaySince.TryAdd((shard.Name, member), now) && now - _awaySince[(shard.Name, member)] >= replaceAfterMs)
                gone.Add(member);
        }

        // A leaving node that was just taken out of the quorum must not replace the next one.
        if (NodePlacement.NextMembers(members, [.. Staying(shard, now).Select(one => one.ToString())], gone, nodesPerShard) is { } next)
            effects.Count(master, shard.Name, next);
    }

    /// <summary>A node was told to stop, and asks whether it may. Before its turn a sentinel says "stay", which also tells the node that a sentinel is there.</summary>
    /// <param name="node">The node.</param>
    /// <param name="shardName">Its shard.</param>
    /// <param name="waitedMs">Since when it asks.</param>
    /// <param name="view">What is known of the cluster.</param>
    /// <param name="now">The time.</param>
    /// <returns>Null if this sentinel does not know enough. It gives no answer then, and the node acts as if it were not there.</returns>
    public LeaveVerdict? MayLeave(ShardNode node, string shardName, long waitedMs, ClusterView view, long now)
    {
        _startedAt ??= now;
        var since = IsLeaving(node, now) ? _leaving[node].Since : now;
        _leaving[node] = (since, now);
        if (IsEmptied(shardName, now))
            _emptied[shardName] = now;
        if (waitedMs < _turnMs || now - _startedAt < WarmUpMs)
            return LeaveVerdict.Stay;
        if (view.Map is null)
            return _isNew ? LeaveVerdict.Go : null;
        if (view.Find(shardName) is not { } shard)
            return HasSlots(shardName, view) ? null : LeaveVerdict.Go;
        if (!HasSlots(shard.Name, view))
            return LeaveVerdict.GoForGood;
        if (IsSurplus(node, shard, now))
            return LeaveVerdict.GoForGood;

        // If the others of its shard leave too, the shard needs every node until its slots have moved. The node may have waited long before this sentinel first heard it.
        if (waitedMs < _turnMs + GatherMs || now - since < GatherMs)
            return LeaveVerdict.Stay;

        // Until a node has named its members, a shard looks like one without a quorum, for which one node is enough.
        if (!KnowsMembers(shard.Name, now))
            return LeaveVerdict.Stay;
        if (GoesOn(shard, now))
            return IsMajority(shard, Staying(shard, now).Where(one => !MayLackWrites(one, shard, now))) ? LeaveVerdict.Go : LeaveVerdict.Stay;
        if (!view.Shards.Any(other => other.Name != shard.Name && !IsEmptied(other.Name, now) && GoesOn(other, now)))
        {
            if (!HasRelief(shard, view, now))
                return MayTakeOverLater(shard, view, now) ? LeaveVerdict.Stay : LetGoWithSlots(node, shard);
            _relieved[shard.Name] = now;
            return LeaveVerdict.Stay;
        }

        if (!IsEmptied(shard.Name, now))
            effects.Say($"The nodes of {shard.Name} are told to stop: its slots go to other shards");
        _emptied[shard.Name] = now;
        return LeaveVerdict.Stay;
    }

    /// <summary>Does what is due.</summary>
    /// <param name="view">What is known of the cluster.</param>
    /// <param name="isNew">There has never been a slot map.</param>
    /// <param name="now">The time.</param>
    public void Look(ClusterView view, bool isNew, long now)
    {
        _startedAt ??= now;
        _isNew = isNew;
        if (now < _lookAt)
            return;
        _lookAt = now + LookEveryMs;
        foreach (var (node, heard) in _nodes)
        {
            if (now - heard.HeardAt < SilenceMaxMs || now - heard.PlacedAt < RestartMs)
                continue;
            _nodes.Remove(node);
            _surplusSince.Remove(node);
            _mayLackWrites.Remove(node);
            effects.Forget(node);
        }

        if (view.Map is null)
            BeginCluster(view, isNew, now);
        if (view.Map is null && !isNew)
            return;
        EndEmptyShards(view, now);
        FreeNodes(view, now);
        Place(view, now);
    }

    /// <summary>Who waits for a place, and where one is free, in words for an operator.</summary>
    public IEnumerable<string> Explain(ClusterView view, long now)
    {
        foreach (var shard in view.Shards)
        {
            if (IsEmptied(shard.Name, now))
                yield return $"{shard.Name} gives its slots away, because its nodes are told to stop";
            else if (_incompleteSince.TryGetValue(shard.Name, out var since))
                yield return $"{shard.Name} lacks a node: one that is left over gets its place {(now - since < replaceAfterMs ? $"in {(replaceAfterMs - (now - since)) / 1000} s" : "as soon as there is one")}";
        }

        var waiting = _nodes.Where(node => node.Value.ShardName.Length == 0 && now - node.Value.HeardAt < SilenceMaxMs).Select(node => node.Key.ToString()).Order(StringComparer.Ordinal).ToList();
        if (waiting.Count == 0)
            yield break;
        yield return $"{string.Join(", ", waiting)} {(waiting.Count == 1 ? "is" : "are")} left over; {nodesPerShard} make a shard";
        if (FindUnknown(view, now) is { } unknown)
            yield return $"nodes that are left over may be members of {unknown}, and get no other place until one of its nodes is back or it is removed";
    }

    /// <summary>The whole cluster seems to stop. An operator who only meant to remove this node must learn that it is still needed.</summary>
    private LeaveVerdict LetGoWithSlots(ShardNode node, Shard shard)
    {
        effects.Say($"{node} may stop, but {shard.Name} keeps its slots, because no other shard keeps running. Start the node again to serve them");
        return LeaveVerdict.Go;
    }

    /// <summary>The first slot map names the shards that there are when their masters are known.</summary>
    private void BeginCluster(ClusterView view, bool isNew, long now)
    {
        var isReady = isNew && view.Shards.Count > 0 && view.Shards.All(shard => !shard.Master.IsDown && GoesOn(shard, now) && (_counting.ContainsKey(shard.Name) || IsHalfThere(shard)));
        _readySince = isReady ? _readySince ?? now : null;
        if (now - _readySince >= GatherMs + _turnMs)
            effects.Found([.. view.Shards.Select(shard => shard.Name)]);
    }

    /// <summary>Who counts in it is not known, or nobody does. Of those that were to found it, some may have got another place.</summary>
    private bool IsHalfThere(Shard shard) => 2 * shard.Nodes.Count(node => !node.IsDown) >= nodesPerShard;

    private void Place(ClusterView view, long now)
    {
        var incomplete = new List<Shard>();
        foreach (var shard in view.Shards)
        {
            var isRelieved = IsRelieved(shard.Name, now);
            var alive = shard.Replicas.Where(node => !node.IsDown && !(isRelieved && IsLeaving(node, now))).ToList();
            if (isRelieved && alive.Count + (IsLeaving(shard.Master, now) ? 0 : 1) < nodesPerShard)
                incomplete.Add(shard with { Replicas = alive });
            else if (shard.Master.IsDown || alive.Count + 1 >= nodesPerShard || _emptySince.ContainsKey(shard.Name) || IsEmptied(shard.Name, now))
                _incompleteSince.Remove(shard.Name);
            else if (!_incompleteSince.TryAdd(shard.Name, now) && now - _incompleteSince[shard.Name] >= replaceAfterMs + _turnMs)
                incomplete.Add(shard with { Replicas = alive });
        }

        var spares = _nodes.Where(node => IsWaiting(node.Value, now) && !IsLeaving(node.Key, now)).Select(node => node.Key).ToList();
        if ((PlanReturn(incomplete, spares, view, now) ?? PlanNewcomers(incomplete, spares, view, now)) is not { } placement)
            return;
        effects.Say($"{string.Join(", ", placement.Newcomers)} get their place in {placement.ShardName}");
        _names.Add(placement.ShardName);
        _incompleteSince.Remove(placement.ShardName);
        foreach (var newcomer in placement.Newcomers)
        {
            effects.Place(newcomer, placement.ShardName, placement.Nodes);
            _nodes[newcomer] = _nodes[newcomer] with { PlacedAt = now };
        }
    }

    /// <summary>
    /// A member of a quorum that comes back with an empty disk returns to its shard, and at once if the shard lacks a majority: only a master that serves can change who counts, so no other node could help.
    /// The master returns at once, too: it answers at its old address, so its shard does not seem to lack a node.
    /// </summary>
    private Placement? PlanReturn(List<Shard> incomplete, List<ShardNode> spares, ClusterView view, long now)
    {
        foreach (var spare in spares)
        {
            if (ShardThatCountsOn(spare, view) is not { } shard)
                continue;

            // If no node has the shard's files, empty ones begin anew in its place only on a user's order.
            var present = _nodes.Where(node => node.Value.ShardName == shard.Name && now - node.Value.HeardAt < SilenceMaxMs).Select(node => node.Key).ToList();
            if (present.Count == 0 || (IsMajority(shard, present) && spare.Id != shard.Master.Id && !incomplete.Exists(one => one.Name == shard.Name)))
                continue;
            var members = shard.Nodes.Concat(_nodes.Keys).Where(node => _counting[shard.Name].Contains(node.ToString()));
            return new Placement(shard.Name, [.. members.Prepend(shard.Master).Select(node => node with { IsDown = false }).Distinct()], [spare]);
        }

        return null;
    }

    private Placement? PlanNewcomers(List<Shard> incomplete, List<ShardNode> spares, ClusterView view, long now)
    {
        if (spares.Count == 0 || FindUnknown(view, now) is not null)
            return null;
        var names = _names.Concat(view.Map?.Shards ?? []).Concat(view.Shards.Select(shard => shard.Name));
        var free = spares.Where(spare => ShardThatCountsOn(spare, view) is null && !IsNamedAsMaster(spare, view) && !MayCount(spare, view));
        if (NodePlacement.Plan(incomplete, [.. free], nodesPerShard, names) is not { } placement)
            return null;
        if (placement.Newcomers.Count < placement.Nodes.Count)
            return placement with { Nodes = Around(placement) };
        return FindGivenUp(view) is { } givenUp ? placement with { ShardName = givenUp } : placement;
    }

    /// <summary>
    /// A shard with slots whose members this sentinel cannot name, because it has restarted or lost its state. Any spare may be one of them, and the shard cannot
    /// replace a majority that has gone elsewhere. So the spares are left to a sentinel that knows more, or wait until a user gives the shard up.
    /// </summary>
    private string? FindUnknown(ClusterView view, long now) => view.Map?.Shards.FirstOrDefault(name =>
        HasSlots(name, view) && !effects.IsRemoved(name) && !(effects.IsWatched(name) && KnowsMembers(name, now)));

    private bool KnowsMembers(string shardName, long now) =>
        _counting.ContainsKey(shardName) || _nodes.Values.Any(node => node.ShardName == shardName && node.HeardAt - node.Since >= IntroducedMs && now - node.HeardAt < SilenceMaxMs);

    private Shard? ShardThatCountsOn(ShardNode spare, ClusterView view) =>
        view.Shards.FirstOrDefault(shard => _counting.GetValueOrDefault(shard.Name, []).Contains(spare.ToString()) && HasSlots(shard.Name, view) && effects.IsWatched(shard.Name));

    /// <summary>Whether a spare may be a member of a quorum that this sentinel has not heard of since its start.</summary>
    private bool MayCount(ShardNode spare, ClusterView view) => _nodes.Values.Any(node =>
        node.ConfiguredMembers.Contains(spare.ToString()) && !_counting.ContainsKey(node.ShardName) && HasSlots(node.ShardName, view) && effects.IsWatched(node.ShardName));

    /// <summary>A master that has lost its disk goes to no other shard before it is replaced: its shard's clients and replicas are still sent to its address.</summary>
    private bool IsNamedAsMaster(ShardNode spare, ClusterView view) => view.Shards.Any(shard => shard.Master.Id == spare.Id && HasSlots(shard.Name, view) && effects.IsWatched(shard.Name));

    /// <summary>Whom a newcomer is to know: the master, and no more of the others than make a shard, first those that count.</summary>
    private List<ShardNode> Around(Placement placement)
    {
        var counting = _counting.GetValueOrDefault(placement.ShardName, []);
        var others = placement.Nodes.Skip(1).SkipLast(1).OrderBy(node => counting.Contains(node.ToString()) ? 0 : 1).Take(Math.Max(0, nodesPerShard - 2));
        return [placement.Nodes[0], .. others, placement.Nodes[^1]];
    }

    /// <summary>A shard with slots that a user has removed. One whose nodes are heard does not count: it will be watched again.</summary>
    private string? FindGivenUp(ClusterView view) => view.Map?.Shards.FirstOrDefault(name =>
        effects.IsRemoved(name) && view.Map.RangesOf(name).Count > 0 && !_nodes.Values.Any(node => node.ShardName == name));

    /// <summary>Nodes of shards that are over, or have never begun, lose their place, and can get another one.</summary>
    private void FreeNodes(ClusterView view, long now)
    {
        foreach (var (node, heard) in _nodes)
        {
            var isSurplus = view.Find(heard.ShardName) is { } shard && IsSurplus(node, shard, now);
            if (!isSurplus)
                _surplusSince.Remove(node);
            var isLate = isSurplus && !_surplusSince.TryAdd(node, now) && now - _surplusSince[node] >= replaceAfterMs + _turnMs;
            if (now - heard.HeardAt <= FreshMs && (isLate || IsOver(heard.ShardName, view) || IsStranded(heard, view, now)))
                effects.Place(node, "", []);
        }
    }

    private void EndEmptyShards(ClusterView view, long now)
    {
        foreach (var shard in view.Shards)
        {
            if (HasSlots(shard.Name, view))
            {
                _emptySince.Remove(shard.Name);
                continue;
            }

            // One that is new has never been in the map, and is about to get its slots; unless too few of its nodes have come for it ever to begin.
            var isNew = view.Map?.Shards.Contains(shard.Name) != true;
            var left = _nodes.Where(node => node.Value.ShardName == shard.Name && now - node.Value.HeardAt < SilenceMaxMs).Select(node => node.Key).ToList();
            if (isNew && left.Count > 0 && GoesOn(shard, now))
            {
                _emptySince.Remove(shard.Name);
                continue;
            }

            _emptySince.TryAdd(shard.Name, now);
            var isLate = now - _emptySince[shard.Name] >= EmptyMaxMs + _turnMs;
            if ((left.Count == 0 && (isLate || (!isNew && now - _startedAt >= WarmUpMs))) || IsElsewhere(shard, now))
            {
                effects.Say($"{shard.Name} has no slots and no nodes any more, and is forgotten");
                _emptySince.Remove(shard.Name);
                _counting.Remove(shard.Name);
                effects.End(shard.Name);
            }
            else if (isLate)
            {
                foreach (var node in left)
                    effects.Place(node, "", []);
            }
        }
    }

    private static bool HasSlots(string shardName, ClusterView view) => view.Map is { } map && (map.RangesOf(shardName).Count > 0 || map.Moves.Any(move => move.To == shardName));

    /// <summary>The shard's master belongs to another one by now. Whoever goes on watching it would meddle there.</summary>
    private bool IsElsewhere(Shard shard, long now) =>
        _nodes.TryGetValue(shard.Master with { IsDown = false }, out var master) && master.ShardName != shard.Name && now - master.HeardAt < SilenceMaxMs;

    /// <summary>A node has its place in a shard that never began, because the one that was to be its master did not come: it had got another place, or was lost.</summary>
    private bool IsStranded(HeardNode node, ClusterView view, long now) =>
        node.ShardName.Length > 0 && now - node.Since >= EmptyMaxMs + _turnMs && !HasSlots(node.ShardName, view) && !effects.IsWatched(node.ShardName);

    /// <summary>Whether a node is one too many in its shard, because another one had got its place when it came back: enough others count there, and all of them are at work.</summary>
    private bool IsSurplus(ShardNode node, Shard shard, long now) =>
        shard.Master.Id != node.Id && _counting.TryGetValue(shard.Name, out var counting) && counting.Count >= nodesPerShard && !counting.Contains(node.ToString())
        && shard.Nodes.Count(other => !other.IsDown && !IsLeaving(other, now) && counting.Contains(other.ToString())) == counting.Count;

    /// <summary>Whether a shard works without the nodes that are away or about to be.</summary>
    public bool GoesOn(Shard shard, long now) => IsMajority(shard, Staying(shard, now));

    /// <summary>
    /// Whether another shard may yet take a shard's slots: one of its nodes or a spare that is kept for it keeps running, or its nodes are down without having been told to stop.
    /// If no data node at all keeps running, the whole cluster is stopping.
    /// </summary>
    private bool MayTakeOverLater(Shard shard, ClusterView view, long now)
    {
        var running = _nodes.Where(node => now - node.Value.HeardAt < SilenceMaxMs && !_leaving.ContainsKey(node.Key)).Select(node => node.Value.ShardName).ToList();
        return running.Exists(name => name != shard.Name)
            || (running.Count > 0 && view.Shards.Any(other => other.Name != shard.Name && IsMajority(other, other.Nodes.Where(node => !_leaving.ContainsKey(node with { IsDown = false })))));
    }

    private IEnumerable<ShardNode> Staying(Shard shard, long now) => shard.Nodes.Where(node => !node.IsDown && !IsLeaving(node, now));

    /// <summary>A member that has lost its disk answers at its address, but reports no standing until shortly after it has got its place back.</summary>
    private bool MayLackWrites(ShardNode node, Shard shard, long now) =>
        _mayLackWrites.Contains(node) || (_nodes.TryGetValue(node, out var heard) && (heard.ShardName != shard.Name || now - heard.PlaceChangedAt < IntroducedMs));

    /// <summary>Without a quorum, one node is enough.</summary>
    private bool IsMajority(Shard shard, IEnumerable<ShardNode> nodes) =>
        _counting.TryGetValue(shard.Name, out var counting) ? nodes.Count(node => counting.Contains(node.ToString())) > counting.Count / 2 : nodes.Any();

    /// <summary>Whether nodes of a shard leave and others that are left over take their places at once.</summary>
    private bool IsRelieved(string shardName, long now) => _relieved.TryGetValue(shardName, out var at) && now - at < SilenceMaxMs;

    /// <summary>Whether somebody is left over, or has just got a place, or is in the shard and does not count yet, because it does not have everything.</summary>
    private bool HasRelief(Shard shard, ClusterView view, long now) =>
        _nodes.Any(node => node.Value.ShardName.Length == 0 && !IsLeaving(node.Key, now) && (now - node.Value.HeardAt < SilenceMaxMs || now - node.Value.PlacedAt < RestartMs)
            && (ShardThatCountsOn(node.Key, view) ?? shard).Name == shard.Name)
        || (_counting.TryGetValue(shard.Name, out var counting) && shard.Nodes.Any(node => !node.IsDown && !IsLeaving(node, now) && !counting.Contains(node.ToString())));

    private bool IsLeaving(ShardNode node, long now) => _leaving.TryGetValue(node with { IsDown = false }, out var leaving) && now - leaving.AskedAt < SilenceMaxMs;

    private bool IsWaiting(HeardNode node, long now) =>
        node.ShardName.Length == 0 && now - node.HeardAt < SilenceMaxMs && now - node.Since >= GatherMs + _turnMs && now - node.PlacedAt >= RestartMs;

    private sealed record HeardNode(string ShardName, long Since, long HeardAt)
    {
        /// <summary>When it was given a place that it does not speak of yet.</summary>
        public long PlacedAt { get; init; } = long.MinValue / 2;

        /// <summary>When it began to name another shard than before.</summary>
        public long PlaceChangedAt { get; init; } = long.MinValue / 2;

        public IReadOnlyList<string> ConfiguredMembers { get; init; } = [];
    }
}
