using AkkaKv.Actors.Composition;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Node.Rotation;
using AkkaKv.Server.Backups.Automatic;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Standby;

/// <summary>Runs beside a machine's node, and keeps the follower's process running while the machine is the master of a standby's slot 0.</summary>
/// <remarks>The sentinels elect that master anyway. During a failover two machines may run a follower, of which the marker keys let only one write.</remarks>
internal sealed class StandbySupervisor : IAsyncDisposable
{
    private static readonly TimeSpan TurnInterval = TimeSpan.FromSeconds(2);

    private readonly StartDirectory _directory;
    private readonly CancellationTokenSource _ended = new();
    private readonly Task _running;
    private volatile RunningNode? _node;
    private (long Version, string Text) _plan = (0, "");
    private BackupProcess? _process;
    private string _lastProblem = "";

    public StandbySupervisor(StartDirectory directory)
    {
        _directory = directory;
        _running = Task.Run(RunAsync);
    }

    public void Attach(RunningNode node) => _node = node;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _ended.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_ended.IsCancellationRequested)
        {
            RunningNode? node = _node is { State: NodeLifeCycleState.Serving } serving ? serving : null;
            try
            {
                await (node is null ? StopProcessAsync() : TurnAsync(node)).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                // The follower must not end the machine, and a file that cannot be read may be mended.
                Complain(_ended.IsCancellationRequested ? null : node, e.Message);
            }

            await Task.Delay(TurnInterval, _ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await StopProcessAsync().ConfigureAwait(false);
    }

    private async Task TurnAsync(RunningNode node)
    {
        if (PlanFile.ReadChanged(node.Settings, SharedSecrets.StandbyCredentials, _plan.Version) is { } changed)
        {
            await StopProcessAsync().ConfigureAwait(false);
            _plan = changed;
        }

        var status = _plan.Text.Length == 0 ? null : (await node.Status.GetAsync().WaitAsync(_ended.Token).ConfigureAwait(false)).Standby;
        if (status is not { FollowsHere: true })
        {
            await StopProcessAsync().ConfigureAwait(false);
        }
        else if (_process is null)
        {
            _process = BackupProcess.Start("Standby", _directory.FullPath, _plan.Text, node.Actors.Log);
            node.Actors.Log.Info("This machine follows the primary, in process {0}", _process.Id);
        }
        else if (_process.Failure is { } failure)
        {
            Complain(node, failure);
            await StopProcessAsync().ConfigureAwait(false);
        }
    }

    private void Complain(RunningNode? node, string problem)
    {
        if (node is not null && problem != _lastProblem)
        {
            node.Actors.Log.Warning("This machine does not follow the primary at present: {0}", _lastProblem = problem);
        }
    }

    private Task StopProcessAsync() => Interlocked.Exchange(ref _process, null)?.StopAsync() ?? Task.CompletedTask;
}
