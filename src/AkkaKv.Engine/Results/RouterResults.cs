using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Results;

/// <summary>
/// Lets routers find out what became of the requests on a lost connection. It registers routers, closes their lost links, and releases the results that
/// <see cref="ResultRecorder"/> has stored. A master does each of these by a record, which its replicas apply in the same way.
/// </summary>
/// <remarks>
/// <para>The whole path of a write whose reply is lost:</para>
/// <list type="number">
/// <item>Each router loop registers once at a shard with a quorum (<c>ShardRegistration</c>, <c>RouterRegistration</c>). Writes wait until a majority has the
/// registration, and until each new master has confirmed it. An accepted loss voids it, which also tells the router whether <c>WAIT</c> may count earlier
/// writes. Both ends of a connection, a link, count its requests (<c>RecordedLink</c>, <c>RouterLink</c>).</item>
/// <item><c>ResultRecorder</c> puts the replies into the stream, and master and replicas keep them in <c>StoredResults</c>. A pop that is served later is
/// recorded then. A <c>PUBLISH</c> needs none, but the replies before it are recorded first, so that none of those requests is repeated after a subscriber
/// has acted.</item>
/// <item>The router acknowledges replies ahead of its next requests, and the next record releases them. <c>RouterResults</c> releases the others.</item>
/// <item>When a link ends with a write in flight, <c>LostLinkResolver</c> asks the current master. That closes the link on all nodes by a record, and answers
/// when a majority has it.</item>
/// <item><c>LostLink</c> passes the stored replies on. The requests after them have had no effect, and are routed as new ones. If the master does not know the
/// registration, all outcomes are unknown.</item>
/// </list>
/// <para><c>ShardWatch</c> and <c>RouterWatchCommands</c> carry a <c>WATCH</c> to another connection. The master searches its backlog from the position before
/// the <c>WATCH</c>, or from its promotion if that is earlier.</para>
/// <para>Results do not move with slots. Instead a move hands its slots over only when the source's majority has the results of their writes.</para>
/// </remarks>
internal sealed class RouterResults(
    ServerSettings settings, IServerControl server, IReplicationControl replication, StoredResults stored, ShardScope scope, QuorumAccessState quorum,
    WriteAuthority authority, ResultRecorder recorder, ClientSessionCloser closer, CommandEffects effects)
{
    /// <summary>How long a serving master keeps the results of a router that is not connected to it.</summary>
    private const long AbandonedMaxMs = 60_000;

    private readonly Dictionary<long, RouterLink> _links = [];
    private readonly List<StreamRecord> _due = [];
    private readonly PackedResultsWriter _releases = new();
    private bool? _coversRenamedCommands;

    public long Bytes => stored.Bytes;

    /// <summary>Whether the shard records results at all.</summary>
    public bool IsOn => replication is { QuorumGeneration: not null, FeatureLevel: >= FeatureLevels.RequestResults };

    /// <summary>Whether each command that has another name here only reads, or has a recorded result. A router knows only the original names.</summary>
    public bool CoversRenamedCommands => _coversRenamedCommands ??= settings.Commands.Rows
        .All(row => row.HasRecordedResult || row.IsPlainRead || settings.Commands.Find(row.NameBytes.Span) == row);

    /// <summary>A master that has lost its disk returns as a spare, at the address that routers still use. Only its successor knows the results.</summary>
    private bool IsSpare => scope.Cluster is { ShardName.Length: 0 };

    /// <summary>Whether this node has proved that it has every acknowledged write, or that a loss was accepted.</summary>
    public bool LeadsQuorum => replication.LeadsQuorum;

    /// <summary>Whether a request asks about a registration or a link's requests, and so must wait for a new master as a read does.</summary>
    public static bool IsQuestion(ClientSession session, in RequestArguments request) =>
        session.Link is not null && request.Count >= 4 && request[1].SequenceEqual("ROUTED"u8)
        && (request[2].SequenceEqual("OUTCOME"u8) || request[2].SequenceEqual("REGISTER"u8));

    /// <summary>Whether this node may write records now. With a quorum it then has the result of every write that can survive.</summary>
    public bool MayRecord(long nowMs) => authority.ExpiresKeys(nowMs) && authority.MaySendToReplicas && quorum is { Refusal: null, WriteRefusal: null }
        && replication is { QuorumGeneration: null } or { LeadsQuorum: true } && !IsSpare;

    /// <summary>Makes a trusted router's connection a link, if the shard has or may have a quorum.</summary>
    public void Open(ClientSession session, long id)
    {
        if ((replication.QuorumGeneration is not null || IsSpare) && session.Link is null)
        {
            _links.Add(id, session.Link = new RouterLink(id, session, stored));
        }
    }

    public void Disconnected(RouterLink link)
    {
        link.Unrecorded.Clear();
        link.RegistrationId = 0;
        _links.Remove(link.Id);
    }

    /// <summary>A registration whose results are complete; null if it is unknown, or older than an accepted loss.</summary>
    public RouterRegistration? Find(long id) => stored.Find(id) is { } found && found.Generation == replication.QuorumGeneration ? found : null;

    /// <summary>A positive name for a link or a registration, which no other node or run will choose.</summary>
    public long MakeRandomId()
    {
        Span<byte> random = stackalloc byte[sizeof(long)];
        server.FillRandom(random);
        return (BitConverter.ToInt64(random) & long.MaxValue) | 1;
    }

    public RouterRegistration Register()
    {
        long id = MakeRandomId();
        Propagate(new() { RouterRegistered = new() { Registration = id, Generation = replication.QuorumGeneration!.Value } });
        return stored.Find(id)!;
    }

    /// <summary>The links that have results but no connection to this node. Only their router knows whether it still needs those.</summary>
    public IEnumerable<long> FindEndedLinks(RouterRegistration registration) => registration.Links.Keys.Where(link => !_links.ContainsKey(link));

    public void Release(RouterRegistration registration, long link) => Propagate(ReleaseRecord(registration, link, long.MaxValue));

    /// <summary>
    /// Closes a link at whichever node has it. Its delayed requests could otherwise run after the router has sent them again: here, or at a former master that
    /// is promoted once more.
    /// </summary>
    public void Close(long link) => Propagate(new() { LinkClosed = link });

    /// <summary>The session of a link that is open here.</summary>
    public ClientSession? FindSession(long link) => _links.GetValueOrDefault(link)?.Session;

    /// <summary>
    /// Names the link's last request, whose result <see cref="Store"/> gets later, and records the replies before it. Call it inside the
    /// transaction that commits the request.
    /// </summary>
    public RoundRequest Postpone(RouterLink link)
    {
        recorder.Isolate();
        long registration = link.RegistrationId != 0 && recorder.IsRegistered(link) ? link.RegistrationId : 0;
        if (registration != 0 && link.Unrecorded.Count > 0)
        {
            Propagate(new LinkResultsRecord(registration, link.Id, link.Acknowledged, link.Unrecorded.First, link.Unrecorded.Bytes).ToRecord());
            link.Unrecorded.DropThrough(link.Number);
        }

        return new RoundRequest { Registration = registration, Link = link.Id, Released = link.Acknowledged, Number = link.Number };
    }

    /// <summary>Stores the reply to a request that <see cref="Postpone"/> has named; an empty one if it is too large to keep.</summary>
    public void Store(RoundRequest request, ReadOnlySpan<byte> kept)
    {
        if (request.Registration != 0)
        {
            byte[] encoded = new byte[RecordedReplies.SizeOfLength(kept.Length) + kept.Length];
            kept.CopyTo(encoded.AsSpan(RecordedReplies.WriteLength(encoded, kept.Length)));
            Propagate(new LinkResultsRecord(request.Registration, request.Link, request.Released, request.Number, encoded).ToRecord());
        }
    }

    /// <summary>Writes a record of results into the stream, and applies it.</summary>
    public void Propagate(StreamRecord record)
    {
        effects.PropagateRecord(record);
        TryApply(record);
    }

    /// <summary>Releases the results of idle links, and those of routers that are gone. A busy link releases its results with its next record.</summary>
    public void Cron(long nowMs)
    {
        if (stored.Registrations.Count == 0)
        {
            return;
        }

        (bool mayRecord, long monotonicMs) = (MayRecord(nowMs), server.TimestampNanoseconds / 1_000_000);
        foreach (RouterRegistration registration in stored.Registrations)
        {
            bool isAbandoned = mayRecord && registration.Holder is not { IsClosing: false };
            registration.AbandonedSinceMs = isAbandoned ? registration.AbandonedSinceMs ?? monotonicMs : null;
            if (mayRecord && (monotonicMs - registration.AbandonedSinceMs >= AbandonedMaxMs || Find(registration.Id) is null))
            {
                _due.Add(new() { RouterGone = registration.Id });
            }
            else if (mayRecord)
            {
                AddReleases(registration);
            }
        }

        if (_releases.Length > 0)
        {
            _due.Add(_releases.TakeRecord());
        }

        if (_due.Count > 0)
        {
            _due.ForEach(Propagate);
            _due.Clear();
            effects.Flush();
        }
    }

    /// <summary>Applies a record of results. Returns false if it is of another kind, or damaged.</summary>
    public bool TryApply(StreamRecord? record)
    {
        switch (record)
        {
            case { LinkResults: { } results }:
                return TryApply(LinkResultsRecord.Of(results));
            case { HasPackedResults: true }:
                return TryApplyPacked(record.PackedResults.Span);
            case { RouterRegistered: { } router }:
                stored.Register(router.Registration, router.Generation);
                return true;
            case { HasRouterGone: true }:
                stored.Unregister(record.RouterGone);
                return true;
            case { HasLinkClosed: true }:
                Abort(_links.GetValueOrDefault(record.LinkClosed));
                return true;
            default:
                return false;
        }
    }

    /// <summary>Applies the record that ends a transaction of writes, without an allocation. False if it is damaged; null for any other REPLCONF.</summary>
    public bool? ApplyUnparsed(in RequestArguments replconf) =>
        PackedResultsReader.TryFind(replconf, out ReadOnlySpan<byte> entries) ? TryApplyPacked(entries)
        : LinkResultsRecord.TryRead(replconf, out LinkResultsRecord record) ? TryApply(record)
        : null;

    /// <inheritdoc cref="StoredResults.GetRecords"/>
    public List<StreamRecord> GetRecords() => stored.GetRecords();

    /// <summary>Call it before a snapshot's records are applied. A replica closes all links, because it has skipped the records that closed some.</summary>
    public void ForgetRecords()
    {
        stored.Clear();
        recorder.RecordedOffset = 0;
        if (replication.IsReplica)
        {
            Array.ForEach([.. _links.Values], Abort);
        }
    }

    private static StreamRecord ReleaseRecord(RouterRegistration registration, long link, long number) =>
        new() { LinkResults = new() { Registration = registration.Id, Link = link, Released = number } };

    private bool TryApplyPacked(ReadOnlySpan<byte> entries)
    {
        var reader = new PackedResultsReader(entries);
        while (reader.TryRead(out LinkResultsRecord entry))
        {
            if (!TryApply(entry))
            {
                return false;
            }
        }

        return reader.IsAtEnd;
    }

    private bool TryApply(in LinkResultsRecord record)
    {
        if (!record.Replies.IsEmpty)
        {
            // The offset of a result from a master or a file is not known here.
            recorder.RecordedOffset = long.MaxValue;
        }

        return stored.TryApply(record);
    }

    private void AddReleases(RouterRegistration registration)
    {
        foreach ((long id, ReplyLog log) in registration.Links)
        {
            if (!_links.TryGetValue(id, out RouterLink? link) || link.Acknowledged < log.Last)
            {
                continue;
            }

            if (replication.FeatureLevel >= FeatureLevels.PackedResults)
            {
                _releases.Add(new LinkResultsRecord(registration.Id, id, link.Acknowledged, first: link.Acknowledged, replies: []));
            }
            else
            {
                _due.Add(ReleaseRecord(registration, id, link.Acknowledged));
            }
        }
    }

    private void Abort(RouterLink? link)
    {
        if (link is not null)
        {
            closer.Abort(link.Session, "its router has given the connection up");
        }
    }
}
