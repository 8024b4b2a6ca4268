using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>A client's WATCH, MULTI and EXEC state. Commands are queued at a master as they arrive, so that the client gets the master's own errors.</summary>
internal sealed class ClientTransactionState(RoutedClient client)
{
    /// <summary>The client's open MULTI transaction, to which its next request would belong; null if there is none.</summary>
    public RoutedTransaction? Open { get; private set; }

    public RoutedWatch? Watch { get; private set; }

    /// <summary>
    /// Whether a master has accepted a MULTI from this client since it logged in. Until then, the router waits for MULTI's reply before it sends more, because
    /// it must know whether the following commands will be queued or executed.
    /// </summary>
    public bool MayPipeline { get; set; }

    public long Bytes => (Open?.Log.Length ?? 0) + (Watch?.Bytes ?? 0);

    /// <summary>
    /// Updates the client's transaction state for its next request; requests must be passed in the order in which the client sent them. Returns an error if the
    /// request is not allowed in the open transaction.
    /// </summary>
    public RouterError? Plan(RoutedRequest request)
    {
        var action = request.Command.Action;
        if (Open is not { } open)
        {
            if (action == RouterAction.Multi)
            {
                Add(request, Open = new RoutedTransaction(Watch) { ExpectedSlot = FindNextSlot(request) });
            }

            return action == RouterAction.Watch && IsCrossSlot(Watch?.Slot ?? RoutedRequest.NoSlot, request.Slot) ? RouterErrors.CrossSlot : null;
        }

        if (action is RouterAction.Reset or RouterAction.Quit)
        {
            return null;
        }

        (request.Transaction, request.TransactionOffset) = (open, open.Log.Length);
        if (action == RouterAction.Exec)
        {
            (Open, Watch) = (null, null);
        }

        if (action is RouterAction.Exec or RouterAction.Discard or RouterAction.Multi or RouterAction.Watch)
        {
            return null;
        }

        var arguments = client.Loop.Requests.Parse(request);
        if (FindRefusal(open, request, arguments) is { } refusal)
        {
            return refusal;
        }

        open.AddSlot(request.FirstSlot);
        request.Details?.Slots?.ForEach(open.AddSlot);
        open.Effects |= request.Command.MayWrite ? request.Command.Repeat.EffectsOf(arguments) : RequestRetrySafety.Reads;
        open.HasUnrecordedEffects |= request.Command.HasUnrecordedEffects;
        open.ChangesCatalog |= request.Command.Row is { ChangesCatalog: true };
        open.HasDefinitions |= request.Command.IsDefinition;
        open.HasWrites |= request.Command.Row?.Has(CommandFlags.Write | CommandFlags.RunsScript) == true;
        open.HasUnrecordedCatalogChange |= request.Command.Row is { ChangesCatalog: true } && !IsRecordedChange(request.Command, arguments);
        open.NeedsAllSlots |= NeedsOnlyShard(request);
        open.UsesUnnamedKeys |= request.Command.Row is { } row
            && (KeyspaceCommands.SpansShardsWhenQueued(row) || KeyspaceCommands.SortsByPattern(row, arguments));
        open.HasUnknownCommand |= request.Command == RoutedCommand.Unknown;
        if (request.Command.ChangesState)
        {
            (open.StateChanges ??= []).Add((open.CommandCount, new OwnedRequestArguments(arguments)));
        }

        if (request.Command.Rule.To == RoutingTarget.Cursor && client.Loop.Shards is { HasSlots: true, Map: { } map })
        {
            (open.Scans ??= new QueuedScans()).Add(open.CommandCount, request, arguments[1], map);
        }

        // The client's home shard may have no slots.
        if (open.ExpectedSlot < 0 && IsForAllShards(request))
        {
            open.ExpectedSlot = 0;
        }

        open.CommandCount++;
        Add(request, open);
        return null;
    }

    /// <summary>The slot of a request's first key or, for MULTI, of the first key among the transaction's commands that have arrived.</summary>
    public int FindNextSlot(RoutedRequest request)
    {
        var isInTransaction = request.Command.Action == RouterAction.Multi;
        for (var next = request; next is { Command.Action: not (RouterAction.Exec or RouterAction.Discard) }; next = next.Next)
        {
            if (next.Slot != RoutedRequest.NoSlot || !isInTransaction)
            {
                return next.Slot == RoutedRequest.SeveralSlots ? client.Loop.Requests.SlotsOf(next)[0] : next.Slot;
            }
        }

        return RoutedRequest.NoSlot;
    }

    public ClientShardRoute RouteOf(RoutedTransaction transaction) => (transaction.Slot >= 0 ? transaction.Slot : transaction.ExpectedSlot) is >= 0 and var slot
        ? client.Routes.Of(client.Loop.Shards.OwnerOf(slot))
        : transaction.Connection is { IsUsable: true } connection ? connection.ShardRoute : client.Routes.Home!;

    /// <summary>
    /// Whether a connection to a master is in the right transaction state for a request: it has queued exactly the earlier commands of the request's
    /// transaction, or has no open transaction if there are none.
    /// </summary>
    public static bool Continues(RoutedRequest request, DedicatedConnection connection) => connection.OpenTransaction is var (open, length)
        ? open == request.Transaction && length == request.TransactionOffset
        : request.TransactionOffset == 0 || request.Transaction is null;

    /// <summary>Discards the open transaction on a connection to a master, unless the request is that transaction's next command.</summary>
    public static void DiscardOther(RoutedRequest request, DedicatedConnection connection)
    {
        if (!Continues(request, connection) && request.Command.Action != RouterAction.Reset)
        {
            Discard(connection);
        }
    }

    /// <summary>
    /// Before a request that is part of a transaction is sent to a master, replays the transaction's earlier commands on that connection, unless they are
    /// already queued there.
    /// </summary>
    public void Prepare(RoutedRequest request, DedicatedConnection connection)
    {
        if (request.Transaction is not { } transaction || Continues(request, connection))
        {
            return;
        }

        if (transaction.Connection is { } former && former.OpenTransaction?.Transaction == transaction)
        {
            Discard(former);
        }

        transaction.IsBrokenElsewhere |= transaction.IsBroken;
        transaction.ReplayRefusedOn = null;
        var earlier = new RequestBatch();
        new RequestParser { BulkLengthMax = int.MaxValue }.Parse(transaction.Log.Array, 0, request.TransactionOffset, earlier, out _);
        connection.Repeat(new OwnedRequestArguments(earlier[0]));
        var onQueued = WatchReplay(transaction, connection);
        for (var i = 1; i < earlier.Count; i++)
        {
            client.Forwarder.Scripts.Prepare(connection, RoutedCommand.Of(earlier[i]), earlier[i]);
            connection.Ask(earlier[i], onQueued);
        }
    }

    private static Action<RespValue> WatchReplay(RoutedTransaction transaction, DedicatedConnection connection) => reply =>
    {
        if (transaction.Connection == connection && (reply.ErrorKind.IsFromNonMaster() || reply.ErrorKind == ErrorKind.NotServing))
        {
            transaction.ReplayRefusedOn = connection;
        }
    };

    public static void OnSent(RoutedRequest request, DedicatedConnection connection)
    {
        if (request.Transaction is not { } transaction)
        {
            return;
        }

        var action = request.Command.Action;
        var isLogged = request.TransactionOffset == 0 || action is not (RouterAction.Discard or RouterAction.Multi or RouterAction.Watch);
        transaction.Connection = connection;
        connection.EndedTransactions += action == RouterAction.Exec ? 1 : 0;
        connection.OpenTransaction = action == RouterAction.Exec ? null : (transaction, request.TransactionOffset + (isLogged ? request.Bytes.Length : 0));
    }

    /// <summary>Whether an EXEC must wait until the masters watch its keys again.</summary>
    public static bool AwaitsWatch(RoutedRequest exec, DedicatedConnection connection)
    {
        if (exec.Transaction is not { Watch: { } watch, IsBroken: false })
        {
            return false;
        }

        // A later DISCARD would end the watch.
        DiscardOther(exec, connection);
        return !watch.TrySettle(exec);
    }

    /// <summary>
    /// Answers EXEC in the router if the transaction must not run, because a queued command failed, its WATCH was lost, or it needs all slots and the cluster
    /// has got a second shard. Returns false if EXEC can be sent to the master.
    /// </summary>
    public bool TryFailExec(RoutedRequest exec, DedicatedConnection connection)
    {
        var transaction = exec.Transaction!;
        var isBroken = transaction.IsBrokenElsewhere || (transaction.IsBroken && !Continues(exec, connection))
            || (transaction.NeedsAllSlots && client.Loop.Shards.Only != connection.Shard);
        if (!isBroken && (transaction.Watch is not { } watch || (watch.IsInForce && watch.Connection == connection)))
        {
            return false;
        }

        if (isBroken || transaction.IsBroken)
        {
            client.Replies.Fail(exec, RouterErrors.ExecAbort);
        }
        else
        {
            client.Replies.Answer(exec, client.Replies.NullArray);
        }

        return true;
    }

    public void OnAnswered(RoutedRequest request, bool isError)
    {
        var (action, transaction) = (request.Command.Action, request.Transaction);
        if (transaction is null)
        {
            OnAnsweredOutside(request, isError);
        }
        else if (request.TransactionOffset == 0)
        {
            OnMultiAnswered(transaction, isError);
        }
        else if (action == RouterAction.Exec || (action == RouterAction.Discard && !isError))
        {
            End(transaction, isOverAtMaster: request.ShardRoute is not null);
        }
        else if (isError && action is not (RouterAction.Multi or RouterAction.Watch))
        {
            (transaction.IsBroken, transaction.IsBrokenElsewhere) = (true, transaction.IsBrokenElsewhere || request.ShardRoute is null);
        }
    }

    /// <summary>Notes an accepted WATCH, or one shard's part of it, as soon as it is answered.</summary>
    public void AddWatch(RoutedRequest request)
    {
        if (request.ShardRoute?.Current is not { } connection || RouterErrors.IsError(request.Reply.Span))
        {
            return;
        }

        var slots = request.Slot == RoutedRequest.SeveralSlots ? client.Loop.Requests.SlotsOf(request) : [request.Slot];
        var keys = client.Loop.Requests.Parse(request).ToList().Skip(1).Select(Encoding.Latin1.GetString);
        (Watch ??= new RoutedWatch(slots[0], client.Loop.Shards.Placement)).Add(connection, slots, keys);
    }

    /// <summary>Checks whether the client's WATCH is still valid.</summary>
    public void Review() => Watch?.Review(client.Loop.Shards);

    private bool IsCrossSlot(int slot, int next) =>
        (next == RoutedRequest.SeveralSlots || (slot >= 0 && next >= 0 && slot != next)) && client.Routes.WasAdmitted && !client.Loop.Shards.HasTransactions;

    private bool IsForAllShards(RoutedRequest request) => client.Loop.Shards.HasSlots
        && request.Command.Rule.To is RoutingTarget.AllShards or RoutingTarget.LiveShards or RoutingTarget.Cursor or RoutingTarget.Owners
        or RoutingTarget.Query or RoutingTarget.IndexDefinitions;

    /// <summary>Whether a command is for all shards, and the transaction's master can neither answer for the others nor run it with them.</summary>
    private bool NeedsOnlyShard(RoutedRequest request) => IsForAllShards(request) && !IsAnsweredAlike(request.Command)
        && !(KeyspaceCommands.SpansShardsWhenQueued(request.Command.Row!) && client.Loop.Common.HasRemoteCalls && client.Loop.Shards.HasTransactions);

    /// <summary>The router gives its scripts to each master that needs one, and the shards have the same settings and indexes.</summary>
    private static bool IsAnsweredAlike(RoutedCommand command) =>
        command.Name is "script|load" or "script|exists" or "config|get" || command.Rule is { To: RoutingTarget.Owners, Merge: not ReplyMergeMode.IndexInfo };

    private static void Add(RoutedRequest request, RoutedTransaction transaction)
    {
        request.Transaction = transaction;
        request.TransactionOffset = transaction.Log.Length;
        transaction.Log.Write(request.Bytes.Span);
    }

    private RouterError? FindRefusal(RoutedTransaction open, RoutedRequest request, in RequestArguments arguments)
    {
        // Inside a transaction, the router accepts a subscription command only if it names exactly one channel or pattern. Several would each get a
        // confirmation, which makes the reply to EXEC invalid RESP even in Redis.
        var action = request.Command.Action;
        if (action is RouterAction.ReplyMode or RouterAction.Replication || (action == RouterAction.Subscription && arguments.Count != 2))
        {
            return RouterErrors.NotInTransaction;
        }

        if (NeedsOnlyShard(request) && client.Loop.Shards.Only is null)
        {
            return RouterErrors.SeveralShardsInTransaction;
        }

        return IsCrossSlot(open.Slot, request.Slot) ? RouterErrors.CrossSlot : null;
    }

    private void OnMultiAnswered(RoutedTransaction transaction, bool isError)
    {
        MayPipeline = !isError;
        if (!isError)
        {
            return;
        }

        transaction.Connection?.OpenTransaction = null;
        Open = Open == transaction ? null : Open;

        // MULTI was refused because the user has just lost permission for it. If the router had already sent further commands, the master executed them instead
        // of queueing them, so disconnect the client.
        if (transaction.CommandCount > 0)
        {
            client.Dismiss(RouterErrorKind.StateLost);
        }
    }

    private void OnAnsweredOutside(RoutedRequest request, bool isError)
    {
        switch (request.Command.Action)
        {
            case RouterAction.Watch when request.Details?.Parts is null:
                AddWatch(request);
                break;
            case RouterAction.Unwatch when !isError:
                Watch?.End(request.ShardRoute?.Current);
                Watch = null;
                break;
            case RouterAction.Reset when !isError:
                Watch?.End(request.ShardRoute?.Current);
                request.ShardRoute?.Current?.OpenTransaction = null;
                (Open, Watch) = (null, null);
                break;
        }
    }

    private void End(RoutedTransaction transaction, bool isOverAtMaster)
    {
        if (Open == transaction)
        {
            (Open, Watch) = (null, null);
        }

        if (transaction.Connection is { } connection && connection.OpenTransaction?.Transaction == transaction)
        {
            if (isOverAtMaster)
            {
                connection.OpenTransaction = null;
            }
            else
            {
                Discard(connection);
            }
        }

        // A leftover WATCH would abort a later transaction on the same connection to the master.
        transaction.Watch?.End(isOverAtMaster ? transaction.Connection : null);
    }

    private static void Discard(DedicatedConnection connection)
    {
        if (connection.OpenTransaction is null)
        {
            return;
        }

        connection.OpenTransaction = null;
        connection.EndedTransactions++;
        if (connection.State == ConnectionState.Ready)
        {
            connection.Repeat(RouterRequestBuilder.Of("DISCARD"));
        }
    }

    /// <summary>Whether a master would put a command's change of the catalog into its replication stream. It keeps passwords out of that.</summary>
    private bool IsRecordedChange(RoutedCommand command, in RequestArguments arguments)
    {
        for (var i = 2; command.Name == "config|set" && i < arguments.Count; i += 2)
        {
            if (ConfigTable.Find(Encoding.UTF8.GetString(arguments[i])) is { IsBackedUp: false })
            {
                return false;
            }
        }

        return client.Loop.Common.HasPendingCatalogWrites && command.Row!.Parent?.Name is not ("cluster" or "standby");
    }
}
