using System.Diagnostics;
using AkkaKv.Cluster.Machines;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Rotation;

/// <summary>Asks all machines of the roster about their secrets, again and again, and follows the roster when it changes meanwhile.</summary>
/// <param name="access">The directory of the machine on which the command runs.</param>
/// <param name="identities">The identities with which the machines are called.</param>
internal sealed class RosterSurvey(MemberAccess access, params MemberIdentity[] identities) : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long all machines may take for a step. Loading a file takes them about two seconds.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(45);

    private readonly Stopwatch _sinceProgress = Stopwatch.StartNew();
    private MachineContact[] _contacts = [];
    private string _ownId = "";

    /// <summary>The roster of the last survey.</summary>
    public Roster Roster { get; private set; } = new();

    /// <summary>The machines that answer, in the roster's order. They are a majority.</summary>
    public MachineContact[] Running => [.. _contacts.Where(contact => !contact.IsDown)];

    /// <summary>The machines that are left behind.</summary>
    public MachineContact[] Down => [.. _contacts.Where(contact => contact.IsDown)];

    /// <summary>The machine on which the command runs. It answers.</summary>
    public MachineContact Own => _contacts.Single(contact => contact.Machine.Id == _ownId);

    /// <summary>The secret files of that machine. A command only reads them, so it may run as another user.</summary>
    public SecretDirectory Files { get; } = new(SystemDisk.Instance, access.Settings);

    /// <summary>Lists machines for a message.</summary>
    public static string NamesOf(IEnumerable<MachineContact> machines) => string.Join(", ", machines.Select(contact => contact.Host));

    /// <summary>Gets a new report from each machine of the newest roster.</summary>
    /// <exception cref="AdminException">The cluster is not in a state in which its secrets may change.</exception>
    public async Task RefreshAsync(CancellationToken cancel)
    {
        while (true)
        {
            FollowRoster();
            await Task.WhenAll(Running.Select(contact => contact.AskAsync(new SecretRequest(), cancel))).ConfigureAwait(false);
            CheckAnswers();

            // An older roster may have a machine that was just removed. A machine that has just started may not know the feature level yet.
            if (Running.Any(contact => contact.Report.RosterVersion > Roster.Version))
            {
                await PauseAsync($"{Own.Host} has not heard of the latest change of the machines", cancel).ConfigureAwait(false);
            }
            else if (Running.Where(contact => contact.Report.Summary is null || !HasFeatureLevel(contact)).ToArray() is [_, ..] late)
            {
                await PauseAsync($"{NamesOf(late)} cannot take changes yet", cancel).ConfigureAwait(false);
            }
            else
            {
                return;
            }
        }
    }

    /// <summary>Gives the machines the full time for the next step.</summary>
    public void NoteProgress() => _sinceProgress.Restart();

    /// <summary>Waits a moment, and refreshes the reports.</summary>
    /// <exception cref="AdminException">The awaited machines have taken too long.</exception>
    public async Task AwaitAsync(IEnumerable<MachineContact> awaited, CancellationToken cancel)
    {
        await PauseAsync($"The change has not taken effect on {NamesOf(awaited)}", cancel).ConfigureAwait(false);
        await RefreshAsync(cancel).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_contacts, contact => contact.Dispose());

    private static bool HasFeatureLevel(MachineContact contact) => contact.Report.FeatureLevel >= FeatureLevels.SharedSecrets;

    private async Task PauseAsync(string problem, CancellationToken cancel)
    {
        if (_sinceProgress.Elapsed > StepTimeout)
        {
            IEnumerable<string> failures = Running.Where(contact => contact.Report.Failure.Length > 0)
                .Select(contact => $" {contact.Host}: {contact.Report.Failure.TrimEnd('.')}.");
            throw new AdminException($"{problem}.{string.Concat(failures)} Look at the log there, and then run this command again.");
        }

        await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
    }

    private void FollowRoster()
    {
        MachineRecord? record = new RosterFile(SystemDisk.Instance, access.Settings.StateDirectory).Read();
        if (record?.Roster?.Find(record.Id) is null)
        {
            throw new AdminException($"The machine of {access.Directory.FullPath} is not in a cluster: it was removed, or is not admitted yet.");
        }

        MachineContact[] before = _contacts;
        (Roster, _ownId) = (record.Roster, record.Id);
        MemberIdentity[] callers = [.. identities.Select(identity => identity with { Addresses = access.Settings.Cluster.Addresses })];
        _contacts = [.. Roster.Machines.Select(machine => Array.Find(before, contact => IsFor(contact, machine)) ?? new MachineContact(machine, callers))];
        Array.ForEach([.. before.Except(_contacts)], contact => contact.Dispose());

        static bool IsFor(MachineContact contact, Machine machine) =>
            contact.Machine.Id == machine.Id && contact.Machine.DataAddress() == machine.DataAddress();
    }

    private void CheckAnswers()
    {
        if (Own.IsDown)
        {
            throw new AdminException($"This machine does not answer at {Own.Machine.DataAddress()}. Start it, and run this command again.");
        }

        if (Running.Length <= _contacts.Length / 2)
        {
            throw new AdminException(Array.Find(Down, contact => contact.HasOtherToken) is { } other
                ? $"{other.Host} has a join token that this machine lacks. Run this command there."
                : $"A majority of the machines must run, but there is no answer from {NamesOf(Down)}. Start them, and run this command again.");
        }

        if (Running.All(contact => contact.Report.FeatureLevel == FeatureLevels.OldestPeer))
        {
            throw new AdminException($"This needs feature level {FeatureLevels.SharedSecrets}. Finish the upgrade of all machines first.");
        }
    }
}
