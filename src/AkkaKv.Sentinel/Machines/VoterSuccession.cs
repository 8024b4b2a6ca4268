using AkkaKv.Cluster.Machines;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Machines;

/// <summary>Stores a machine's roster, and takes the machine from one generation of voters to the next.</summary>
/// <remarks>
/// <para>
/// The voters of one generation agree on those of the next, as a change of the catalog. Two generations never decide at the same time:
/// </para>
/// <list type="number">
/// <item>A former voter stops voting and stores the new roster, after which it never votes in its old generation again.</item>
/// <item>Only then does it offer its files as its share of the handover.</item>
/// <item>A new voter merges the shares of a majority (<see cref="VoterStateMerge"/>), or takes another voter's merge.</item>
/// <item>It stores the merge, replaces its own files with it, records that, and begins to vote.</item>
/// </list>
/// <para>
/// Masters keep serving meanwhile, by the rest of their leases and then by their quorums. Each step follows from the record, so a restart repeats it.
/// </para>
/// </remarks>
internal sealed class VoterSuccession(NodeSettings settings, MachineRecord record, IActorWorkScheduler turns, MachineServices machine, ILog log)
{
    private readonly RosterFile _file = new(machine.Disk, settings.StateDirectory);
    private readonly VoterFiles _votes = new(machine.Disk, VoterSeat.VotesDirectory(settings), log);
    private readonly Dictionary<string, VoterHandover> _shares = new(StringComparer.Ordinal);
    private VoterHandover? _merged = record.Handover;
    private VoterHandover? _ownShare;
    private bool _isWorking;
    private volatile bool _isDiskBusy;
    private bool _isFailing;

    /// <summary>Raised when a step has ended.</summary>
    public event Action? Advanced;

    /// <summary>What is on the disk.</summary>
    public MachineRecord Stored { get; private set; } = record;

    /// <summary>The newest roster, which may not be stored yet; null until the machine is admitted.</summary>
    public Roster? Roster { get; private set; } = record.Roster;

    /// <summary>The leases that the next voters must wait for.</summary>
    public GrantedLeases Leases { get; } = new(machine.Clock);

    /// <summary>Whether the cluster has the feature level at which a share says when its leases end.</summary>
    public bool ReportsLeases { get; set; }

    /// <summary>Whether a sentinel may be using the voter's files.</summary>
    public bool IsVoting { get; set; }

    /// <summary>Whether this machine is a voter, and has the state for it.</summary>
    public bool MayVote => Roster is { } roster && Stored.VotingGeneration == roster.Generation;

    /// <summary>Whether this machine is a voter, and lacks the previous generation's state.</summary>
    public bool AwaitsHandover => Roster is { } roster && roster.HasVoter(Stored.Id) && !MayVote && _merged?.Generation != roster.Generation;

    /// <summary>What this machine can give to a voter that awaits the handover; null if nothing.</summary>
    public VoterHandover? Offer => Roster is not { } roster ? null
        : _merged?.Generation == roster.Generation ? _merged
        : _ownShare?.Generation == roster.Generation ? _ownShare
        : null;

    /// <summary>Takes a roster if it is newer. A machine that asks to be admitted ignores those that lack it.</summary>
    public bool Learn(Roster roster)
    {
        if (Roster is null ? roster.Find(Stored.Id) is null : roster.Version <= Roster.Version)
        {
            return false;
        }

        if (roster.Generation != Roster?.Generation)
        {
            _shares.Clear();
        }

        Roster = roster;
        return true;
    }

    /// <summary>Takes a former voter's share, or another voter's merge.</summary>
    public void Take(VoterHandover handover)
    {
        if (!AwaitsHandover || handover.Generation != Roster!.Generation)
        {
            return;
        }

        if (handover.IsMerged)
        {
            _merged = handover;
        }
        else if (Roster.FormerVoters.Contains(handover.SenderId))
        {
            _shares[handover.SenderId] = handover;
            _merged = VoterStateMerge.TryMerge(_shares.Values, Roster) ?? _merged;
        }
    }

    /// <summary>Begins the next step, if one is due. Call it after every change, and every second to repeat a step that has failed.</summary>
    public void Advance()
    {
        if (_isWorking || Roster is not { } roster)
        {
            return;
        }

        var merged = _merged?.Generation == roster.Generation ? _merged : null;
        var next = new MachineRecord { Id = Stored.Id, Roster = roster, VotingGeneration = Stored.VotingGeneration, Handover = merged };
        if (roster != Stored.Roster || merged != Stored.Handover)
        {
            Run(() => _file.Write(next), () => Stored = next);
        }
        else if (!IsVoting && !MayVote && merged is not null)
        {
            next.VotingGeneration = roster.Generation;
            Run(Install, () =>
            {
                Stored = next;
                Leases.Inherit(merged.HasLeaseRemainingMs ? merged.LeaseRemainingMs : null);
            });
        }
        else if (!IsVoting && Offer is null && roster.FormerVoters.Contains(Stored.Id))
        {
            ReadOwnShare(roster.Generation);
        }

        void Install()
        {
            _votes.Write(merged!);
            _file.Write(next);
        }
    }

    /// <summary>Waits for a running step, because the files are read again next.</summary>
    public void Close() => machine.Workers.WaitUntil(() => !_isDiskBusy, Timeout.InfiniteTimeSpan);

    /// <summary>A former voter that never began to vote has promised nothing, so its empty share counts like any other.</summary>
    private void ReadOwnShare(long generation)
    {
        var (share, hasVoted) = (new VoterHandover(), Stored.VotingGeneration == generation - 1);
        Run(
            () => share = hasVoted ? _votes.Read() : share,
            () =>
            {
                (share.Generation, share.SenderId) = (generation, Stored.Id);
                if (ReportsLeases)
                {
                    share.LeaseRemainingMs = Leases.RemainingMs;
                }

                Take(_ownShare = share);
            });
    }

    private void Run(Action work, Action done)
    {
        _isWorking = _isDiskBusy = true;
        machine.Workers.Run(() =>
        {
            string? problem = null;
            try
            {
                work();
            }
            catch (Exception e)
            {
                // An unhandled exception on a worker thread would end the process.
                problem = e.Message;
            }

            _isDiskBusy = false;
            turns.Post(() => OnEnded(problem, done));
        });
    }

    private void OnEnded(string? problem, Action done)
    {
        if (problem is not null && !_isFailing)
        {
            log.Error("This machine takes no part in changes of the voters until its disk works: {0}", problem);
        }

        (_isWorking, _isFailing) = (false, problem is not null);
        if (problem is null)
        {
            done();
            Advanced?.Invoke();
        }
    }
}
