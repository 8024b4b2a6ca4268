using System.Globalization;
using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Checks that this node serves a request's keys, in the order of Redis's getNodeByQuery: unassigned slot, keys in different slots, slot of another shard. For
/// EXEC, all keys of the transaction are checked together.
/// </summary>
internal sealed class SlotOwnershipCheck(
    ServerSettings settings, IReplicationControl replication, RunningRequest running, OtherShards otherShards, KeyLocks locks, LockedKeyCheck keyCheck)
{
    /// <summary>
    /// The flags of commands that may access keys that they have not declared. Read-only scripts count too, because they could read a stale key from a slot
    /// whose new owner has already accepted writes.
    /// </summary>
    private const CommandFlags UsesUnnamedKeys = CommandFlags.Write | CommandFlags.RunsScript;

    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    /// <summary>The error for a request whose keys are in different slots.</summary>
    public static ReadOnlySpan<byte> CrossSlot => "CROSSSLOT Keys in request don't hash to the same slot"u8;

    private static ReadOnlySpan<byte> Down => "CLUSTERDOWN The cluster is down"u8;

    private static ReadOnlySpan<byte> DownForWrites => "CLUSTERDOWN The cluster is down and only accepts read commands"u8;

    public static ReadOnlySpan<byte> NotKnown => "TRYAGAIN This node has not heard yet which keys it has; nothing was executed"u8;

    public static ReadOnlySpan<byte> Closed => "TRYAGAIN A placement rule for these keys is being changed; nothing was executed"u8;

    /// <summary>Only a replica's client sees this. A master undoes the script, and lets it begin again.</summary>
    private static ReadOnlySpan<byte> NotServedNow => "ERR Script attempted to access an undeclared key that is locked or is changing its shard"u8;

    private static ReadOnlySpan<byte> Unassigned => "CLUSTERDOWN Hash slot not served"u8;

    /// <summary>Whether an error is a cluster redirection. EXEC returns such errors unchanged, so that client libraries can find the right node.</summary>
    public static bool IsRedirection(ReadOnlySpan<byte> error) =>
        error.StartsWith("MOVED "u8) || error.StartsWith("CLUSTERDOWN "u8) || error.StartsWith("CROSSSLOT "u8) || error.StartsWith("TRYAGAIN "u8);

    /// <summary>
    /// Returns the cluster error for a request, such as MOVED or CROSSSLOT; empty if this node serves the request. For a script or a transaction,
    /// <paramref name="flags"/> includes the flags of its contents.
    /// </summary>
    public ReadOnlySpan<byte> Check(ClusterState cluster, ClientSession session, CommandRow row, in RequestArguments request, CommandFlags flags)
    {
        ReadOnlySpan<byte> refusal = CheckNamedKeys(cluster, session, row, request, flags);
        return row.SingleKeyPosition == 0 && refusal.IsEmpty && session.Router is not null && !cluster.OwnsAll && otherShards.Peers is not null
            ? CheckUnnamedKeys(cluster, session, row, request)
            : refusal;
    }

    /// <summary>Hands a router's request to a round if it sorts by a pattern, or is a transaction with a command for all keys.</summary>
    private ReadOnlySpan<byte> CheckUnnamedKeys(ClusterState cluster, ClientSession session, CommandRow row, in RequestArguments request)
    {
        bool isExec = row == KnownCommands.Exec;
        bool coversAll = isExec && session.Transaction is { CoversAllKeys: true };
        bool sorts = session.Transaction is { } open ? isExec && open.SortsByPattern : KeyspaceCommands.SortsByPattern(row, request);
        if ((coversAll || sorts) && cluster is { IsKnown: true, HasSlots: true } && otherShards.TakeCalls && otherShards.Coordinates(session))
        {
            running.MaySpanShards = true;
            return default;
        }

        // The router knows another slot map or feature level. This shard's keys must not be taken for all.
        return coversAll ? NotKnown : default;
    }

    private ReadOnlySpan<byte> CheckNamedKeys(ClusterState cluster, ClientSession session, CommandRow row, in RequestArguments request, CommandFlags flags)
    {
        if ((row.Keys.Count == 0 && row != KnownCommands.Exec) || IsCheckedAtExec(session, row))
        {
            return default;
        }

        RequestSlots slots = CollectSlots(cluster, session, row, request);
        bool isChanging = (flags & CommandFlags.Write) != 0;
        if (slots.First < 0)
        {
            return default;
        }

        if (!cluster.IsKnown)
        {
            // Reply TRYAGAIN instead of CLUSTERDOWN to a client connected through a router, because that client is not cluster-aware.
            return session.IsRouted ? NotKnown : Down;
        }

        if (slots.IsClosed)
        {
            return Closed;
        }

        if (slots.HasUnassigned)
        {
            return Unassigned;
        }

        if (cluster.Bootstrap is not null)
        {
            return Down;
        }

        if (slots.AreDifferent)
        {
            return CrossSlot;
        }

        if (cluster.HasUncoveredSlots && settings.RequiresFullCoverage
            && !(settings.AllowsPubSubWhenDown && row.Has(CommandFlags.PubSub)))
        {
            if (!settings.AllowsReadsWhenDown)
            {
                return Down;
            }

            if (isChanging)
            {
                return DownForWrites;
            }
        }

        if (slots.IsHeld && !replication.IsReplica)
        {
            // Return no error while the hash slot is being handed over: the request waits and is checked again later.
            return default;
        }

        if (slots.Foreign >= 0 || (row == KnownCommands.Exec && session.Transaction?.OtherWatches is not null))
        {
            // Each shard watches its own keys, so the router must split a WATCH again.
            bool coordinates = running.MaySpanShards = slots.HasOwn && row.Name != "watch" && otherShards.Coordinates(session);
            return coordinates ? default : Moved(cluster, slots.Foreign >= 0 ? slots.Foreign : slots.First);
        }

        if (cluster.LoadScan is { } survey)
        {
            survey.Commands[slots.First]++;
        }

        // A replica may serve shard pub/sub commands, because messages on shard channels are replicated.
        bool mayRead = (session.ReadsReplicas && !isChanging) || row.Has(CommandFlags.PubSub);
        return !replication.IsReplica || session.IsRouted || mayRead ? default : Moved(cluster, slots.First);
    }

    /// <summary>
    /// Whether a request must wait because one of its slots is being handed over. Commands that may use undeclared keys wait too, alone or in a transaction.
    /// </summary>
    public bool IsHeld(ClusterState cluster, ClientSession session, CommandRow row, in RequestArguments request, CommandFlags flags)
    {
        if (!cluster.HoldsAny || !cluster.IsKnown || replication.IsReplica || IsCheckedAtExec(session, row))
        {
            return false;
        }

        RequestSlots slots = CollectSlots(cluster, session, row, request);
        if (slots.IsHeld || (slots.First < 0 && (flags & UsesUnnamedKeys) != 0))
        {
            return true;
        }

        return row == KnownCommands.Exec && session.Transaction is { } transaction && HasUnnamedKeys(cluster, transaction);
    }

    /// <summary>The error for a script's access to a key; empty if the access is allowed.</summary>
    /// <param name="cluster">The node's view of the cluster.</param>
    /// <param name="caller">The client that runs the script.</param>
    /// <param name="flags">The flags that the script declares.</param>
    /// <param name="slot">The hash slot of the keys that the script has declared or used so far. On success it is set to the slot of this call's keys.</param>
    /// <param name="row">The command that the script calls.</param>
    /// <param name="request">The arguments of the script's call.</param>
    public ReadOnlySpan<byte> CheckScriptCall(
        ClusterState cluster, ClientSession caller, ScriptFlags flags, ref int slot, CommandRow row, in RequestArguments request)
    {
        if (row.Keys.Count == 0)
        {
            bool countsKeys = row.FullName == "info" && KeyspaceCommands.SpansShardsInScript(row, request)
                && otherShards.TakeCalls && otherShards.Coordinates(caller);
            return UsesWholeKeyspace(row) || countsKeys ? CheckWholeKeyspaceCall(cluster, caller) : default;
        }

        bool mayUseAnySlot = caller.IsRouted && otherShards.IsOn;
        var slots = new RequestSlots(cluster, mayUseAnySlot);
        Add(ref slots, row, request);
        if (slots.First < 0)
        {
            return default;
        }

        if (!cluster.IsKnown || slots.HasUnassigned || slots.Foreign >= 0)
        {
            return "ERR Script attempted to access a non local key in a cluster node"u8;
        }

        // Without transactions across shards, a script from a router's client must stay in one hash slot. That client does not know which slots share a node,
        // so the script would break as soon as a slot moved.
        bool mayChangeSlot = mayUseAnySlot || (!caller.IsRouted && (flags & (ScriptFlags.Compatibility | ScriptFlags.AllowCrossSlotKeys)) != 0);
        if (slots.AreDifferent || (slot >= 0 && slot != slots.First && !mayChangeSlot))
        {
            return "ERR Script attempted to access keys that do not hash to the same slot"u8;
        }

        bool isLocked = locks.Any && keyCheck.StateOfKeys(row, request) != LockState.Free;
        if (slots.IsClosed || (!replication.IsReplica && (isLocked || (slots.IsHeld && !running.IsInRound))))
        {
            return NotServedNow;
        }

        slot = slots.First;
        return default;
    }

    /// <summary>The slot of a request's keys; -1 if the request has no keys.</summary>
    public int SlotOf(ClusterState cluster, CommandRow row, in RequestArguments request)
    {
        var slots = new RequestSlots(cluster, allowsDifferent: true);
        Add(ref slots, row, request);
        return slots.First;
    }

    private static bool UsesWholeKeyspace(CommandRow row) => row.FullName is "keys" or "scan" or "dbsize" or "randomkey" or "flushdb" or "flushall" or "swapdb";

    private ReadOnlySpan<byte> CheckWholeKeyspaceCall(ClusterState cluster, ClientSession caller)
    {
        if (caller.IsRouted && !cluster.OwnsAll)
        {
            running.NeedsOneShard = true;
            return "ERR Script attempted to access the whole keyspace, but runs on one of several shards; send this command outside of a script"u8;
        }

        return default;
    }

    private bool HasUnnamedKeys(ClusterState cluster, Transaction transaction) =>
        transaction.Commands.Any(queued => queued.Row.Has(UsesUnnamedKeys) && SlotOf(cluster, queued.Row, queued.Arguments.View) < 0);

    /// <summary>
    /// Whether the hash slot check of a queued command is deferred until EXEC. This applies to routers: they resend the whole transaction if its slots have
    /// moved, so they must be redirected only at EXEC.
    /// </summary>
    private bool IsCheckedAtExec(ClientSession session, CommandRow row) =>
        session is { IsRouted: true, Transaction: not null } && row != KnownCommands.Exec && !row.Has(CommandFlags.NeverQueued);

    /// <summary>A router subscribes to a shard channel at every shard, so that no message is lost when its slot moves.</summary>
    private static bool IsRouterSubscription(ClientSession session, CommandRow row) => row.Has(CommandFlags.SubscribedContext) && session.Router is not null;

    /// <summary>The slots of a request's keys; for EXEC, those of the whole transaction.</summary>
    private RequestSlots CollectSlots(ClusterState cluster, ClientSession session, CommandRow row, in RequestArguments request)
    {
        var slots = new RequestSlots(cluster, session.IsRouted);
        if (row != KnownCommands.Exec)
        {
            if (!IsRouterSubscription(session, row))
            {
                Add(ref slots, row, request);
            }

            return slots;
        }

        foreach (QueuedCommand queued in session.Transaction?.Commands ?? [])
        {
            if (!IsRouterSubscription(session, queued.Row))
            {
                Add(ref slots, queued.Row, queued.Arguments.View);
            }
        }

        // The keys that a router's client watches need not share a slot with its commands. Their changes at another shard would go unnoticed here.
        for (int i = 0; i < session.Watched.Count && session.IsRouted && cluster.IsKnown; i++)
        {
            byte[] key = session.Watched.Keys[i].Key;
            if (cluster.Owns(cluster.SlotOf(key)))
            {
                slots.Add(key);
            }
            else
            {
                session.Watched.IsDirty = true;
            }
        }

        return slots;
    }

    private void Add(ref RequestSlots slots, CommandRow row, in RequestArguments request)
    {
        if (row.SingleKeyPosition > 0)
        {
            slots.Add(request[row.SingleKeyPosition]);
            return;
        }

        _keys.Clear();
        if (!CommandKeyExtractor.TryFind(row, request, _keys, withChannels: true))
        {
            return;
        }

        foreach ((int position, _) in _keys)
        {
            slots.Add(request[position]);
        }
    }

    /// <summary>
    /// Builds the MOVED error that names the master of a hash slot. If the slot belongs to this replica's own shard, it names the master that it replicates
    /// from, even if the cluster view differs.
    /// </summary>
    private byte[] Moved(ClusterState cluster, int slot)
    {
        Shard owner = cluster.View.Find(cluster.View.Map!.OwnerOf(slot)!)!;
        ShardNode master = owner.Master;
        if (owner.Name == cluster.ShardName && replication.GetFacts().Master is { } link)
        {
            master = new ShardNode(link.Host, link.Port);
        }

        string? host = settings.PreferredEndpoint.HostOf(owner, master);
        return Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"MOVED {slot} {host}:{master.Port}"));
    }

    /// <summary>The slots of a request's keys.</summary>
    private struct RequestSlots(ClusterState cluster, bool allowsDifferent)
    {
        /// <summary>The hash slot of the request's first key; -1 if the request has no keys.</summary>
        public int First = -1;

        /// <summary>A slot of the request that another shard owns; -1 if there is none.</summary>
        public int Foreign = -1;

        public bool AreDifferent;

        public bool HasUnassigned;

        public bool HasOwn;

        /// <summary>Whether one of the keys matches a placement rule that is being changed.</summary>
        public bool IsClosed;

        /// <summary>Whether one of the request's slots is being handed over to or from another shard.</summary>
        public bool IsHeld;

        public void Add(ReadOnlySpan<byte> key)
        {
            int slot = cluster.SlotOf(key);
            IsClosed |= cluster.IsClosed(key);
            if (slot == First)
            {
                return;
            }

            // Keys in different hash slots are a CROSSSLOT error, except in a router's request, which may combine any slots that this shard owns.
            AreDifferent |= First >= 0 && !allowsDifferent;
            if (First < 0)
            {
                First = slot;
            }

            if (!cluster.IsKnown)
            {
                return;
            }

            IsHeld |= cluster.HoldsAny && cluster.Holds(slot);
            HasUnassigned |= cluster.View.Map!.IndexOfOwner(slot) < 0;
            if (cluster.Owns(slot))
            {
                HasOwn = true;
            }
            else if (Foreign < 0)
            {
                Foreign = slot;
            }
        }
    }
}
