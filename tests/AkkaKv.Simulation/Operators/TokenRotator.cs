using AkkaKv.Cluster.Machines;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Takes the steps of <c>akkakv rotate token</c>, as <see cref="TokenRotationPlan"/> orders them. Each pass is a new command, which knows only what the
/// machines report. The first step waits for all machines. The second leaves out those that do not answer, which have to follow by themselves.
/// </summary>
internal sealed class TokenRotator(ClusterSimulation world, MachineOperator machines)
{
    private const long RepeatMs = 300;
    private const long DoneMaxMs = 60_000;

    private JoinToken? _retired;
    private TokenRotationPlan? _plan;
    private bool _isCommandRunning;

    private MachineSecrets Secrets => world.Secrets;

    /// <summary>Begins a rotation, or finishes the open one, at a random moment of the next seconds.</summary>
    public void TakeStep()
    {
        var isOpen = Secrets.FormerToken is not null;
        if (!isOpen)
        {
            (Secrets.FormerToken, Secrets.Token) = (Secrets.Token, JoinToken.Parse($"akkakv2-{world.Random.Next():x64}")!);
        }

        _plan = new TokenRotationPlan(Secrets.Token.Fingerprint, Secrets.FormerToken!.Fingerprint, isOpen ? TokenPhase.Finished : TokenPhase.Using);
        _isCommandRunning = true;
        world.Count(isOpen ? "rotate-token-finish" : "rotate-token");
        world.Queue.AfterMs(world.Random.Between(0, 5_000), Survey);
    }

    /// <summary>Waits until every machine has the step, and checks which tokens it accepts.</summary>
    public void Check()
    {
        if (!world.RunUntil(() => !_isCommandRunning, DoneMaxMs))
        {
            throw new InvariantViolation("rotation", $"the token's rotation does not reach the phase {_plan!.Goal}");
        }

        if (_plan!.Goal == TokenPhase.Finished && Secrets.FormerToken is not null)
        {
            (_retired, Secrets.FormerToken) = (Secrets.FormerToken, null);
        }

        foreach (var host in machines.Machines)
        {
            if (!world.RunUntil(() => Ask(host, Secrets.Token) is { } report && _plan.IsDone(report), DoneMaxMs))
            {
                throw new InvariantViolation("rotation", $"{host.Name} does not follow to the phase {_plan.Goal} of the token's rotation");
            }

            if (_retired is not null && Ask(host, _retired) is not null)
            {
                throw new InvariantViolation("rotation", $"{host.Name} accepts a retired token");
            }
        }
    }

    private SecretReport? Ask(SimulatedHost host, JoinToken token)
    {
        var (hasEnded, report) = (false, (SecretReport?)null);
        Secrets.Ask(host, new SecretRequest(), answer => (hasEnded, report) = (true, answer), token);
        world.RunUntil(() => hasEnded, DoneMaxMs);
        return report;
    }

    private void Survey()
    {
        var hosts = machines.Machines;
        AskAll(hosts, new SecretRequest(), reports =>
        {
            List<(SimulatedHost Host, SecretReport Report)> running =
                [.. hosts.Zip(reports).Where(one => one.Second?.Summary is not null).Select(one => (one.First, one.Second!))];

            // The command refuses to give the token to a machine that leaves.
            var mayGoOn = _plan!.Goal == TokenPhase.Using ? running.Count == hosts.Count && !machines.IsRemoving
                : running.Count == hosts.Count || (running.Count > hosts.Count / 2 && TokenRotationPlan.CanFinishForOthers(running.Select(one => one.Report)));
            if (!mayGoOn)
            {
                world.Queue.AfterMs(RepeatMs, Survey);
            }
            else if (running.TrueForAll(one => _plan.IsDone(one.Report)))
            {
                _isCommandRunning = false;
            }
            else
            {
                var (phase, chosen) = _plan.FindNextStep([.. running.Select(one => one.Report)], own: 0);
                var change = new TokenChange { Phase = phase, Token = Secrets.Token.Text, FormerToken = Secrets.FormerToken!.Text };
                world.Trace.Note("operator", $"asks {chosen.Length} machines for the token's phase {phase}");
                AskAll([.. chosen.Select(index => running[index].Host)], new SecretRequest { Token = change }, _ => world.Queue.AfterMs(RepeatMs, Survey));
            }
        });
    }

    private void AskAll(List<SimulatedHost> hosts, SecretRequest request, Action<SecretReport?[]> answered)
    {
        var (reports, missing) = (new SecretReport?[hosts.Count], hosts.Count);
        if (missing == 0)
        {
            answered(reports);
        }

        foreach (var (index, host) in hosts.Index())
        {
            Secrets.Ask(host, request, report =>
            {
                reports[index] = report;
                if (--missing == 0)
                {
                    answered(reports);
                }
            });
        }
    }
}
