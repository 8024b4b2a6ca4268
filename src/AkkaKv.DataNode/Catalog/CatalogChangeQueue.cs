using System.Text;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Definitions;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Host;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Catalog;

/// <summary>A change of the catalog that a master wants to make.</summary>
internal interface ICatalogChangeSource
{
    /// <summary>Whether anyone still waits for the outcome.</summary>
    bool IsWanted { get; }

    /// <summary>
    /// Whether another node may be the master by now. A router may then have repeated the request there, and this copy could undo a later change.
    /// </summary>
    MasterWritePermission Permission => MasterWritePermission.Granted;

    /// <summary>The change that must be made before this one; null if there is none.</summary>
    ICatalogChangeSource? Predecessor => null;

    /// <summary>Lets the request run instead of proposing its change, if it is of that kind. <see cref="CatalogChangeQueue.OnEnded"/> then follows.</summary>
    bool TryRunFirst() => false;

    /// <summary>The entries to write on top of the present catalog. Empty if there is nothing to change.</summary>
    List<(CatalogWrite Write, CatalogOrigin Origin)> Plan();

    /// <summary>Gives the outcome. Returns true if the change must not be applied here before <see cref="CatalogChangeQueue.OnEnded"/> is called.</summary>
    bool Finish(bool isAgreed, string? error);
}

/// <summary>Takes a master's changes of the catalog through the sentinels, one at a time. Time is monotonic milliseconds.</summary>
/// <remarks>
/// A change names the version that it builds on. If another master's change becomes the next version, it is planned again. So changes have one order, and
/// repeating a request cannot apply it twice.
/// </remarks>
internal sealed class CatalogChangeQueue(LocalCatalog local, IRandomSource random, Action<CatalogEnvelope> send, Action beginCheck)
{
    /// <summary>The error for a change that would make the catalog too large.</summary>
    public static readonly string NoRoom =
        $"ERR The users, settings, functions and indexes of a cluster may take at most {ClusterCatalog.ApplicationBytesMax >> 20} MB, "
        + $"and further users and settings may raise that to {ClusterCatalog.BytesMax >> 20} MB. Nothing was changed.";

    private const long StageMaxMs = 5_000;
    private const long RepeatAfterMs = 500;

    /// <summary>A sentinel forgets a change that is not repeated for 3 s.</summary>
    private const long RepeatAfterMaxMs = 2_500;

    private const string Undecided = "UNKNOWNOUTCOME The sentinels have not confirmed the change in time; it may still take effect";
    private const string NotEverywhere = "UNKNOWNOUTCOME The change was made, but not every master has confirmed it; akkakv status shows those that lag";

    private readonly LinkedList<(ICatalogChangeSource Source, long Since)> _waiting = new();
    private Stage _stage;

    /// <summary>The request for the first waiting change, from <see cref="Stage.Proposed"/> on.</summary>
    private CatalogChange _request = new();
    private long _baseVersion;

    /// <summary>How much longer each stage may take because of the size of the change.</summary>
    private long _transferMs;
    private long _stageSince;
    private long _repeatAt;
    private int _attempts;

    /// <summary>When a change last succeeded. The time of a change that waits behind successful ones does not run.</summary>
    private long _progressAt = long.MinValue;

    private enum Stage
    {
        /// <summary>The first waiting change, if any, has not begun.</summary>
        Idle,

        /// <summary>Nothing is proposed before a majority has answered a check, so that a cluster without one gives a certain error.</summary>
        Checking,

        /// <summary>The change may become the version after its base.</summary>
        Proposed,

        /// <summary>The change is in the catalog, and the sentinel waits for the other nodes.</summary>
        Chosen,

        /// <summary>The client's request is about to run.</summary>
        Finishing,

        /// <summary>The client's request is about to run, and nothing was proposed for it.</summary>
        Running,
    }

    /// <summary>The version that the waiting request will apply by running; null if the catalog may be applied as it comes.</summary>
    public long? HeldVersion => _stage is Stage.Chosen or Stage.Finishing ? _baseVersion + 1 : null;

    /// <summary>Whether a change waits for the replies to a check.</summary>
    public bool AwaitsCheck => _stage == Stage.Checking;

    /// <summary>Whether the outcome of a proposal is open.</summary>
    public bool IsProposing => _stage == Stage.Proposed;

    /// <summary>Whether no change waits.</summary>
    public bool IsEmpty => _waiting.Count == 0;

    private ICatalogChangeSource First => _waiting.First!.Value.Source;

    private long FirstSince => _waiting.First!.Value.Since;

    /// <summary>Adds a change, whose time runs from the given moment. <see cref="Advance"/> begins it.</summary>
    public void Add(ICatalogChangeSource source, long since) => _waiting.AddLast((source, since));

    /// <summary>Whether a change waits.</summary>
    public bool Has(ICatalogChangeSource source) => _waiting.Any(change => change.Source == source);

    /// <summary>Why the catalog could not take pending writes now; null if it could. Their entries will have a writer, which takes room.</summary>
    public string? FindRefusal(IEnumerable<CatalogWrite> writes) =>
        local.Current is { } catalog ? FindRefusal([.. writes.Select(write => (write with { Writer = 1 }, CatalogOrigin.Command))], catalog, out _) : null;

    /// <summary>Decides the outcome of the proposed change from a newer catalog. Call it before that catalog is applied.</summary>
    public void OnCatalog(ClusterCatalog catalog, long now)
    {
        if (_stage != Stage.Proposed || catalog.Id == _request.BaseId)
        {
            return;
        }

        if (catalog.ChangeIds.Contains(_request.Id))
        {
            // From now on the request only asks for the acknowledgement. Without a base, no sentinel can propose it.
            _request = new CatalogChange { Id = _request.Id };
            (_stage, _stageSince, _repeatAt) = (Stage.Chosen, now, Math.Min(_repeatAt, now + RepeatAfterMs));
        }
        else if (catalog.Version - _baseVersion <= catalog.ChangeIds.Length)
        {
            _stage = Stage.Checking;
        }
        else
        {
            Finish(isAgreed: false, Undecided);
        }
    }

    /// <summary>Handles a sentinel's acknowledgement. One that overtakes its catalog is asked for again.</summary>
    public void OnAcknowledged(ulong id, long now)
    {
        if (_stage == Stage.Chosen && id == _request.Id)
        {
            _progressAt = now;
            Finish(isAgreed: true, null);
        }
    }

    /// <summary>Called when the request of an agreed change, or one that runs first, has ended.</summary>
    public void OnEnded()
    {
        if (_stage is Stage.Finishing or Stage.Running)
        {
            Dequeue();
        }
    }

    /// <summary>Lets the waiting requests run without a catalog, because the cluster will not get one soon.</summary>
    public void Abandon()
    {
        while (!IsEmpty)
        {
            Finish(isAgreed: false, null);
        }
    }

    /// <summary>Takes the first change as far as it can go, or ends it.</summary>
    /// <param name="check">The latest check.</param>
    /// <param name="now">The current time.</param>
    public void Advance(Func<CatalogCheck> check, long now)
    {
        for (var before = -1; !IsEmpty && before != _waiting.Count;)
        {
            before = _waiting.Count;
            if (!First.IsWanted && _stage != Stage.Proposed)
            {
                Dequeue();
                local.Apply();
            }
            else if (_stage is Stage.Idle or Stage.Checking && now - Math.Max(FirstSince, _progressAt) >= StageMaxMs)
            {
                Finish(isAgreed: false, CommonErrorReplies.CatalogNotAgreed);
            }
            else if (_stage is Stage.Proposed or Stage.Chosen && now - _stageSince >= StageMaxMs + _transferMs)
            {
                Finish(isAgreed: false, _stage == Stage.Chosen ? NotEverywhere : Undecided);
                local.Apply();
            }
            else if (_stage is Stage.Idle or Stage.Checking && First.Predecessor is { } predecessor)
            {
                _waiting.Remove(_waiting.FirstOrDefault(change => change.Source == predecessor));
                _waiting.AddFirst((predecessor, FirstSince));
                (_stage, before) = (Stage.Idle, -1);
            }
            else if (_stage == Stage.Idle)
            {
                _stage = Stage.Checking;
                beginCheck();
            }
            else if (_stage == Stage.Checking && First.Permission == MasterWritePermission.Refused)
            {
                Finish(isAgreed: false, Encoding.ASCII.GetString(CommonErrorReplies.ReadOnly));
            }
            else if (_stage == Stage.Checking && First.Permission == MasterWritePermission.Granted && local.Current is { } catalog
                && check().Confirms(catalog.Version))
            {
                Propose(catalog, check(), now);
            }
            else if (_stage is Stage.Proposed or Stage.Chosen && now >= _repeatAt)
            {
                Send(check(), now);
            }
        }
    }

    /// <summary>Why the catalog cannot take a change; null if it can.</summary>
    private string? FindRefusal(List<(CatalogWrite Write, CatalogOrigin Origin)> planned, ClusterCatalog catalog, out CatalogChange change)
    {
        change = new CatalogChange { BaseId = catalog.Id };
        foreach (var (write, origin) in planned.Where(one => local.IsNeeded(one.Write)))
        {
            if (origin == CatalogOrigin.Command && !local.IsPortable(write))
            {
                return "ERR These ACL rules cannot be written as text for the other nodes. Nothing was changed.";
            }

            var key = new GroupKey(local.Group, write.Key);
            if (write.IsRemoval)
            {
                change.Removals.Add(CatalogEncoding.Encode(key));
            }
            else
            {
                change.Entries.Add(CatalogEncoding.Encode(key, local.EntryFor(write, origin)));
            }
        }

        return catalog.HasRoomFor(change) ? null : NoRoom;
    }

    private void Propose(ClusterCatalog catalog, CatalogCheck check, long now)
    {
        if (First.TryRunFirst())
        {
            _stage = Stage.Running;
        }
        else if (FindRefusal(First.Plan(), catalog, out var change) is { } refusal)
        {
            Finish(isAgreed: false, refusal);
        }
        else if (change is { Entries.Count: 0, Removals.Count: 0 })
        {
            Finish(isAgreed: false, null);
        }
        else
        {
            change.Id = random.NextUInt64() | 1;
            (_request, _baseVersion, _stage, _stageSince, _attempts) = (change, catalog.Version, Stage.Proposed, now, 0);
            _transferMs = CatalogResendPacer.TransferMs(change);
            Send(check, now);
        }
    }

    /// <summary>Each attempt goes to one sentinel, because several would make competing proposals.</summary>
    private void Send(CatalogCheck check, long now)
    {
        // A large change takes longer, and its repetition would begin a competing ballot at the next sentinel.
        _repeatAt = now + Math.Min(RepeatAfterMaxMs, RepeatAfterMs + CatalogResendPacer.TransferMs(_request));
        if (check.Sentinels.ToList() is { Count: > 0 } sentinels)
        {
            var request = _request.Clone();
            request.SentinelId = sentinels[_attempts++ % sentinels.Count];
            send(new CatalogEnvelope { Change = request });
        }
    }

    private void Finish(bool isAgreed, string? error)
    {
        if (First.Finish(isAgreed, error))
        {
            _stage = Stage.Finishing;
        }
        else
        {
            Dequeue();
        }
    }

    private void Dequeue()
    {
        _waiting.RemoveFirst();
        _stage = Stage.Idle;
    }
}
