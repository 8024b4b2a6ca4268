using System.Text;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Commits a round that holds all its locks. It executes the coordinator's own commands, and in the same transaction of the replication stream records the
/// other shards' commands and how to build the replies. The round takes effect exactly if a majority gets that transaction.
/// </summary>
internal sealed class RoundDecision(
    KeyValueStore store, IServerControl server, RunningRequest running, ShardScope scope, WatchedKeys watchedKeys, ClientSessionCloser closer,
    CommandEffects effects, AccessClocks clocks, RouterResults results, CrossShardStatistics roundStatistics, RoundSteps roundSteps, RoundRecords roundRecords,
    PartRunner partRunner, PopWaiters pops, ScriptRestarts restarts, RoundReplies.Factory createReplies, long round, LockKind kind,
    RoundClock? clock) : IPlanSteps
{
    /// <summary>The index of the part that has the replies which are known already.</summary>
    private const int Known = 0;

    private ClientSession? _session;
    private long _sentBytes;

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate RoundDecision Factory(long round, LockKind kind, RoundClock? clock);

    public RoundDecided Record { get; } = new() { Round = round, Parts = { new RoundPart() } };

    /// <summary>The requests that <see cref="Record"/> lists, in its order.</summary>
    public List<BlockedOnShards> Clients { get; } = [];

    /// <summary>The requests whose scripts have missed keys or replies, which the round must get before it decides again.</summary>
    public List<BlockedOnShards> Repeated { get; } = [];

    public string Shard => scope.Cluster!.ShardName;

    /// <summary>The copies are numbered from 0.</summary>
    public byte[] AbsentKey => KeyCopies.NameOf(Record, index: -1);

    private bool OnlyReads => kind == LockKind.Read;

    public long NowMs { get; private set; } = clock?.NowMs ?? server.UnixMs;

    /// <summary>Decides the requests in order. Returns true if no other shard has anything to execute, so that they are answered already.</summary>
    public bool Make(List<BlockedOnShards> requests)
    {
        clocks.SetEntryClock(NowMs);
        roundSteps.RunAtomically(() =>
        {
            foreach (BlockedOnShards wait in requests)
            {
                Add(wait);

                // A node that stops inside a script records no decision, so the requests before it must not run at other shards either.
                if (effects.IsDiscarding)
                {
                    Record.Parts.Clear();
                    Record.Parts.Add(new RoundPart());
                    return;
                }
            }

            if (Record.Parts.Count > 1)
            {
                roundRecords.Propagate(new() { RoundDecided = Record });
            }
            else
            {
                createReplies(Record).Deliver(Clients, isRecorded: !OnlyReads);
            }
        });
        if (requests.Count > 1)
        {
            DismissRepeated(requests[0].Plan);
        }

        roundStatistics.CountRound(Clients);
        return Record.Parts.Count == 1;
    }

    /// <inheritdoc cref="RoundClock.LeadOf"/>
    public long LeadOf(string shard) => clock?.LeadOf(shard) ?? 0;

    public byte[] Read(ShardCommand probe) => probe.Reply ?? RunHere(probe);

    public static long BytesOf(ShardCommand command) => command.Words.Sum(word => (long)word.Length);

    /// <summary>The values travel in <see cref="Record"/>, together with the request's own words.</summary>
    public bool HasRoomFor(long bytes) => bytes == 0 || _sentBytes + bytes <= CopyPlan.BytesMax;

    /// <summary>The memory of one of this shard's keys; 0 if it does not exist.</summary>
    public long MemoryOf(int database, byte[] key) => store[database].Find(key) is { Exists: true } entry ? entry.MemoryUsage : 0;

    public int Run(ShardCommand command)
    {
        if (command.Reply is not null || command.Shard == Shard)
        {
            return Keep(Read(command));
        }

        RoundPart? part = Record.Parts.FirstOrDefault(one => one.Shard == command.Shard);
        if (part is null)
        {
            Record.Parts.Add(part = new RoundPart { Shard = command.Shard, UnixMs = clock?.TimeAt(command.Shard) ?? 0 });
        }

        _sentBytes += BytesOf(command);
        part.Commands.Add(command.ToMessage());
        return Enumerable.Range(0, Record.Parts.Count).First(index => ReferenceEquals(Record.Parts[index], part));
    }

    public int Keep(ReadOnlySpan<byte> reply)
    {
        Record.Parts[Known].Replies.Add(ByteString.CopyFrom(reply));
        return Known;
    }

    public ReplyPiece AddReply(PieceKind merge, params IEnumerable<int> sources)
    {
        var piece = new ReplyPiece { Kind = merge, Parts = { sources } };
        Record.Requests[^1].Pieces.Add(piece);
        return piece;
    }

    /// <summary>Runs a command here in the client's session, with whatever state that has by now.</summary>
    public byte[] RunInSession(OwnedRequestArguments request) => RunIn(_session!, request);

    /// <summary>Runs commands here by the slower of this shard's clock and another's, so that nothing expires while its deadline changes clocks.</summary>
    public void RunBySlowerClock(string shard, Action commands)
    {
        long nowMs = NowMs;
        NowMs += Math.Min(0, LeadOf(shard));
        try
        {
            commands();
        }
        finally
        {
            NowMs = nowMs;
        }
    }

    /// <summary>Names the copies on which the next commands run, and lets those commands be undone.</summary>
    public void BeginTentative(KeyCopies copies)
    {
        running.Copies = copies;
        effects.BeginTentative();
    }

    public void Commit() => effects.Commit(_session!, NowMs);

    /// <summary>Undoes the commands since <see cref="BeginTentative"/>, unless they were committed.</summary>
    public void EndTentative()
    {
        running.Copies = null;
        if (effects.IsTentative)
        {
            effects.RollBack();
        }
    }

    private byte[] RunHere(ShardCommand command)
    {
        (ClientSession session, int database) = (command.Session, command.Session.DatabaseIndex);
        session.DatabaseIndex = command.Database;
        try
        {
            return RunIn(session, new OwnedRequestArguments([.. command.Words]), command.Series);
        }
        finally
        {
            session.DatabaseIndex = database;
        }
    }

    private byte[] RunIn(ClientSession session, OwnedRequestArguments request, SeriesCall? series = null)
    {
        // A request that only reads leaves no trace of its copies in the replication stream.
        bool wasSuspended = effects.IsPropagationSuspended;
        effects.IsPropagationSuspended = OnlyReads && running.Copies is not null;
        try
        {
            return partRunner.Run(session, request.View, series, NowMs);
        }
        finally
        {
            effects.IsPropagationSuspended = wasSuspended;
        }
    }

    private void Add(BlockedOnShards wait)
    {
        ClientSession session = _session = wait.Session;
        AddedReplies.ForgetSent(session);
        if (wait.IsCurrent && session.Host.HasHungUp)
        {
            closer.Abort(session, "its client has hung up");
        }

        // A router whose link is closed is told that its request has had no effect.
        if (!wait.IsCurrent)
        {
            return;
        }

        if (wait.Plan.IsTransaction && (session.Watched.IsDirty || WatchedKeys.HasExpired(session, store, NowMs)))
        {
            roundSteps.Resume(wait);
            return;
        }

        if (wait is { PopDeadlineMs: not null, Plan.Commands: [var pop] } && pop.FindAwaited(this) is { } keys)
        {
            pops.Await(pops.Park(wait with { Request = pop.Pin(wait.Request) }), keys);
            return;
        }

        if (wait.Plan.Commands is not [ScriptPlan scripts])
        {
            Accept(wait);
            wait.Plan.Commands.ForEach(command => command.Decide(this));
        }
        else if (scripts.TryDecide(this, () => Accept(wait)) is { } missed && restarts.Repeat(wait, missed) is { } next)
        {
            Repeated.Add(next);
        }
    }

    /// <summary>Leaves scripts to later rounds: all of them if this one has committed others, and otherwise those that no longer fit together.</summary>
    private void DismissRepeated(RequestPlan shared)
    {
        bool MustLeave(BlockedOnShards wait) => Clients.Count > 0 || wait.Plan.Sharing != shared.Sharing || wait.Plan.Kind != shared.Kind
            || !wait.Plan.Shards.Keys.SequenceEqual(shared.Shards.Keys);

        Repeated.FindAll(MustLeave).ForEach(roundSteps.Resume);
        Repeated.RemoveAll(MustLeave);
    }

    /// <summary>Makes a request part of the round, and begins its reply.</summary>
    private void Accept(BlockedOnShards wait)
    {
        ClientSession session = wait.Session;
        Clients.Add(wait);
        Record.Requests.Add(OnlyReads ? new RoundRequest() : results.Postpone(session.Link!));
        Record.Requests[^1].IsBundle = wait.Plan.IsBundle;
        if (wait.Plan.Bundle is { } bundle)
        {
            this.AddKnownReply(Encoding.ASCII.GetBytes($"*{bundle.Count}\r\n"));
        }
        else if (wait.Plan.IsTransaction)
        {
            this.AddKnownReply(Encoding.ASCII.GetBytes($"*{session.Transaction!.Commands.Count}\r\n"));
            session.Transaction = null;
            watchedKeys.Unwatch(session);
        }
    }
}
