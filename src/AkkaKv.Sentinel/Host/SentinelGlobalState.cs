using System.Net;
using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.Scripts;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Host;

/// <summary>The sentinel-wide state that SENTINEL commands read and change, as opposed to the state of a single master.</summary>
internal sealed class SentinelGlobalState(
    SentinelIdentityAndSettings profile, WatchedMasters masters, SentinelStateJournal journal, IScriptRunner scripts, SentinelShardCoordinator? shards,
    SentinelFeatureLevel level, MachineServices machine)
    : ISentinelCommandHost
{
    /// <inheritdoc/>
    public string MyId => profile.MyId;

    /// <inheritdoc/>
    public IReadOnlyList<MasterSummary> Masters => masters.Masters;

    /// <inheritdoc/>
    public SentinelTimings Timings => profile.Timings;

    /// <inheritdoc/>
    public SentinelOptions Options => profile.Options;

    /// <inheritdoc/>
    public int SimulatedFailures { get; private set; }

    /// <inheritdoc/>
    public long NowMs => machine.Clock.SentinelMs();

    /// <inheritdoc/>
    public IReadOnlyList<string> Plan => shards?.Explain() ?? [];

    /// <inheritdoc/>
    public IReadOnlyList<ScriptJob> Scripts => scripts.Jobs;

    /// <summary>The sentinel's work on the roster; null if the cluster has none.</summary>
    public SentinelRoster? Roster { get; init; }

    /// <inheritdoc/>
    public bool TryListMachines(ReplyWriter reply)
    {
        Roster?.List(reply);
        return Roster is not null;
    }

    /// <inheritdoc/>
    public bool TryRemoveMachine(string host, bool isDryRun, ReplyWriter reply)
    {
        Roster?.Remove(host, isDryRun, reply);
        return Roster is not null;
    }

    /// <inheritdoc/>
    public bool TrySetMinShards(long count, ReplyWriter reply)
    {
        Roster?.SetMinShards(count, reply);
        return Roster is not null;
    }

    /// <inheritdoc/>
    public void Watch(MasterSettings settings) => masters.Watch(settings);

    /// <inheritdoc/>
    public void Unwatch(string masterName) => masters.Unwatch(masterName);

    /// <inheritdoc/>
    public bool ForgetProcess(string address) => level.Forget(address);

    /// <inheritdoc/>
    public void Reset(string masterName) => masters.Find(masterName)?.Post(new SentinelResetRequested());

    /// <inheritdoc/>
    public void ChangeTimings(SentinelTimings timings)
    {
        profile.Timings = timings;
        scripts.Change(timings);
        masters.TellAll(new SentinelTimingsChanged(timings));
    }

    /// <inheritdoc/>
    public void ChangeOptions(SentinelOptions options)
    {
        // When a restore from backup ends, persist only the cleared AwaitsRestore flag. Persisting the sentinel's other options too would make them override
        // its configuration from then on.
        if (profile.Options.AwaitsRestore && !options.AwaitsRestore)
        {
            profile.Options = profile.Options with { AwaitsRestore = false };
            journal.Change(journal.State with { AwaitsRestore = false });
            if (options == profile.Options)
            {
                return;
            }
        }

        profile.Options = options;
        journal.Change(journal.State with { Options = options });
        masters.TellAll(new SentinelIdentityChanged(profile.Identity));
    }

    /// <inheritdoc/>
    public void SimulateFailures(int flags)
    {
        SimulatedFailures = flags;
        masters.TellAll(new SimulateFailureRequested(flags));
    }

    /// <inheritdoc/>
    public string? Flush() => journal.Write();

    /// <inheritdoc/>
    public bool CanExecute(string path) => ExecutePermissionCheck.Has(machine.Disk, path);

    /// <inheritdoc/>
    /// <remarks>As in Redis, a command that names a host waits for the DNS lookup if host names are allowed.</remarks>
    public bool CanResolve(string host) => IPAddress.TryParse(host, out _) || (Options.ResolveHostnames && machine.Network.CanResolve(host));
}
