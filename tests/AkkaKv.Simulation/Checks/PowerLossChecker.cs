using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that a shard that resumes after a loss of power lacks no write from before the time that it logs. The other checkers tolerate any loss then, so this
/// one writes keys of its own, each once.
/// </summary>
internal sealed partial class PowerLossChecker
{
    private const long PauseMs = 150;
    private const long ReplyMaxMs = 2_000;

    private readonly ClusterSimulation _world;
    private readonly List<(string Key, long SentMs, long AcknowledgedMs)> _written = [];
    private readonly List<(long FromMs, long UntilMs)> _losses = [];
    private bool _isStopped;

    public PowerLossChecker(ClusterSimulation world)
    {
        _world = world;
        world.Logged += (_, line) => OnLogged(line);
        if (world.Options.MaxMemoryBytes == 0)
        {
            Write(Connect(), 0);
        }
    }

    /// <summary>Records that an operator has accepted the loss of any write so far.</summary>
    public void NoteAcceptedLoss() => _losses.Add((0, _world.Queue.NowMs));

    /// <summary>Stops writing, and reads the keys back.</summary>
    public void Finish()
    {
        _isStopped = true;
        Check();
    }

    /// <summary>Reads the keys back from a cluster that serves.</summary>
    public void Check()
    {
        var safe = _written.FindAll(write => !_losses.Exists(loss => write.AcknowledgedMs >= loss.FromMs && write.SentMs <= loss.UntilMs));
        RespValue? values = null;
        for (var endMs = _world.Queue.NowMs + RecoveryCheck.DurationMaxMs; safe.Count > 0 && values is not { IsError: false };)
        {
            if (_world.Queue.NowMs > endMs)
            {
                throw new InvariantViolation("convergence", $"the keys cannot be read through a router: {values}");
            }

            var isDone = false;
            _world.Cli.Ask(
                PickRouter(), SimulatedClusterTopology.RouterPort, ["MGET", .. safe.Select(write => write.Key)], reply => (isDone, values) = (true, reply));
            _world.RunUntil(() => isDone, RecoveryCheck.DurationMaxMs);
        }

        if (safe.Where((_, index) => values![index].Text != "1").ToList() is [var lost, ..])
        {
            throw new InvariantViolation("power loss", $"{lost.Key} was acknowledged at {lost.AcknowledgedMs} ms and is missing, which no log has reported");
        }
    }

    private SimulatedHost PickRouter() => _world.Random.Pick([.. _world.Hosts.Where(host => host is { HasRouter: true, IsWanted: true })]);

    private Workloads.SimulatedRespClient Connect() => _world.Cli.Connect(PickRouter(), SimulatedClusterTopology.RouterPort);

    private void Write(Workloads.SimulatedRespClient link, int number)
    {
        if (_isStopped)
        {
            link.Close();
            return;
        }

        var (key, sentMs) = ($"power-{number}", _world.Queue.NowMs);
        link.Call(["SET", key, "1"], ReplyMaxMs, reply =>
        {
            if (reply is { IsError: false })
            {
                _written.Add((key, sentMs, _world.Queue.NowMs));
            }
            else
            {
                link.Close();
                link = Connect();
            }

            _world.Queue.AfterMs(PauseMs, () => Write(link, number + 1));
        });
    }

    private void OnLogged(string line)
    {
        if (Resumed().Match(line) is not { Success: true } match)
        {
            return;
        }

        if (_world.Options.AppendFsync == "always")
        {
            _world.Fail("power loss", $"despite appendfsync always: {line}");
        }

        var from = DateTimeOffset.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) - MachineClocksAndSpeed.Origin;
        _losses.Add(((long)from.TotalMilliseconds - _world.Options.DateErrorMaxMs, _world.Queue.NowMs));
        _world.Count("members that resumed after a loss of power");
        if (!_world.Workload.MayHaveLostSince(_world.Queue.NowMs))
        {
            _world.Workload.AllowLoss();
            _world.Workload.EndLoss();
        }
    }

    [GeneratedRegex("has resumed from the best log. Writes from (.*?) until")]
    private static partial Regex Resumed();
}
