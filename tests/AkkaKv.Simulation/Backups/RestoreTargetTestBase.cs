using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Targets;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

/// <summary>
/// The base class for tests that call a <see cref="ClusterRestoreTarget"/>, which writes restored data into a cluster, one step at a time. Faults can then be
/// injected between the calls.
/// </summary>
public abstract class RestoreTargetTestBase(ITestOutputHelper output) : BackupTestBase(output)
{
    private protected static CancellationToken Never => CancellationToken.None;

    private protected SimulatedBackupToolProcess Process => field ??= Tool.Start((loop, stop) => new EventLoopConditionVariable(loop).WaitAsync(stop));

    private protected SimulatedHost Entry => EntryOf(World);

    private protected static OwnedRequestArguments Words(string line) => new([.. line.Split(' ').Select(Encoding.UTF8.GetBytes)]);

    private protected ClusterRestoreTarget Open(string job = "copy", long? patienceMs = null) =>
        Do(() => ClusterRestoreTarget.OpenAsync(
            Process.Loop, AccessTo(World), new TargetClusterOptions { Job = job, Description = "from a test", UnavailableTimeoutMs = patienceMs }, Never));

    private protected ClusterRestoreTarget Begin(string job = "copy")
    {
        var target = Open(job);
        Do(() => target.BeginAsync(Never));
        return target;
    }

    private protected TargetClusterState Inspect(ClusterRestoreTarget target) => Do(() => target.InspectAsync(Never));

    /// <summary>Writes commands to database 0 of the restore target, and returns the hash slots whose data the target reports as lost.</summary>
    private protected SlotSet Commit(ClusterRestoreTarget target, params string[] lines)
    {
        foreach (var line in lines)
        {
            target.Write(0, Words(line).View);
        }

        return Do(() => target.CommitAsync(Never));
    }

    private protected T Do<T>(Func<Task<T>> call)
    {
        var task = Process.Loop.RunAsync(call);
        Await("the end of a call to the target", () => task.IsCompleted);
        return task.GetAwaiter().GetResult();
    }

    private protected void Do(Func<Task> call) => Do(async () =>
    {
        await call();
        return true;
    });
}
