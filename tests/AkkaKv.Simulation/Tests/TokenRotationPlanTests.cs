using AkkaKv.Cluster.Machines;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Tests;

/// <summary>The rules of a token's rotation, when its requests arrive in any order.</summary>
[Trait("Suite", "Core")]
public sealed class TokenRotationPlanTests
{
    private const int Machines = 4;

    private readonly JoinToken _old = JoinToken.Create();
    private readonly JoinToken[] _tokens = [JoinToken.CreateForRotation(), JoinToken.CreateForRotation()];

    [Fact]
    public void All_machines_accept_each_other_throughout() => Play(commands: 1, machines =>
        Assert.All(machines, one => Assert.All(machines, other => Assert.Contains(one.InUse.Text, other.Accepted.Select(token => token.Text)))));

    /// <summary>A late request of the losing command can displace the winner's token on a machine, until the winner offers it again.</summary>
    [Fact]
    public void Of_two_commands_at_once_only_one_brings_its_token_into_use() =>
        Play(commands: 2, machines => Assert.InRange(machines.Select(machine => machine.InUse.Text).Except([_old.Text]).Count(), 0, 1));

    private void Play(int commands, Action<MachineTokens[]> check)
    {
        for (ulong seed = 0; seed < 300; seed++)
        {
            var random = new SimulationRandom(seed);
            MachineTokens[] machines = [.. Enumerable.Repeat(new MachineTokens(TokenPhase.Settled, _old, null), Machines)];
            Queue<(int Machine, TokenChange Change)>[] requests = [new(), new()];
            for (var steps = 0; !machines.All(machine => machine.Phase == TokenPhase.Finished); steps++)
            {
                Assert.True(steps < 10_000, $"Seed {seed} does not finish");
                var command = (int)random.Between(0, commands - 1);
                if (requests[command].TryDequeue(out var request))
                {
                    machines[request.Machine] = machines[request.Machine].After(request.Change) ?? machines[request.Machine];
                }
                else
                {
                    requests[command] = new(Plan(machines, _tokens[command], own: command + 1).OrderBy(_ => random.Next()));
                }

                check(machines);
            }
        }
    }

    private static SecretReport Report(MachineTokens machine) => new()
    {
        IsLoaded = true,
        Summary = new() { Phase = machine.Phase, TokenFingerprint = machine.Newest.Fingerprint, FormerFingerprint = machine.Former?.Fingerprint ?? "" },
    };

    private IEnumerable<(int, TokenChange)> Plan(MachineTokens[] machines, JoinToken token, int own)
    {
        var plan = new TokenRotationPlan(token.Fingerprint, _old.Fingerprint, TokenPhase.Finished);
        SecretReport[] reports = [.. machines.Select(Report)];
        if (reports.Any(report => plan.PhaseOf(report.Summary) is null))
        {
            return [];
        }

        var (phase, next) = plan.FindNextStep(reports, own);
        return next.Select(index => (index, new TokenChange { Phase = phase, Token = token.Text, FormerToken = _old.Text }));
    }
}
