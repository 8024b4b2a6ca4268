using AkkaKv.Cluster.Machines;
using AkkaKv.Node.Rotation;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Takes the steps of <c>akkakv rotate password</c> as a command that always crashes: it reaches one machine, and the machines have to do the rest.
/// </summary>
internal sealed class PasswordRotator(ClusterSimulation world, MachineOperator machines)
{
    private const long RepeatMs = 700;
    private const long SpreadMaxMs = 30_000;

    /// <summary>A machine loads a changed file within this time.</summary>
    private const long LoadMs = 3_000;

    private SharedSecret _password = new() { Name = SharedSecrets.Password, Value = SimulatedClusterTopology.Password };
    private string? _retired;

    /// <summary>Begins a rotation, or finishes the open one, at a random moment of the next seconds.</summary>
    public void TakeStep()
    {
        var (isOpen, version) = (_password.Previous.Length > 0, _password.Version + 1);
        _retired = isOpen ? _password.Previous : _retired;
        _password = new SharedSecret
        {
            Name = SharedSecrets.Password,
            Version = version,
            Value = isOpen ? _password.Value : $"password-{version}",
            Previous = isOpen ? "" : _password.Value,
        };
        world.Count(isOpen ? "rotate-password-finish" : "rotate-password");
        world.Queue.AfterMs(world.Random.Between(0, 5_000), () => OfferUntilStored(version));
    }

    /// <summary>Waits until every machine has the step, checks which passwords it accepts, and gives clients the newest.</summary>
    public void Check()
    {
        // The only machine that had the step may have lost its disk.
        OfferUntilStored(_password.Version);
        if (!world.RunUntil(() => machines.Machines.TrueForAll(HasPassword), SpreadMaxMs))
        {
            throw new InvariantViolation("rotation", $"{machines.Machines.Find(host => !HasPassword(host))} has not fetched version {_password.Version}");
        }

        world.Run(LoadMs);
        foreach (var host in machines.Machines)
        {
            foreach (var password in new[] { _password.Value, _password.Previous, _retired }.Where(password => password is { Length: > 0 }))
            {
                ExpectLogin(host, password!, isAccepted: password != _retired);
            }
        }

        world.ClientPassword = _password.Value;
    }

    private bool HasPassword(SimulatedHost host) => MachineSecrets.Read(host, MachineSecrets.PasswordFile) == _password.Value
        && MachineSecrets.Read(host, MachineSecrets.PasswordFile + ".previous") == _password.Previous;

    private void OfferUntilStored(long version)
    {
        if (version != _password.Version || machines.Machines.Exists(HasPassword))
        {
            return;
        }

        var host = world.Random.Pick([.. machines.Machines]);
        world.Trace.Note("operator", $"offers {host.Name} version {version} of the password");
        world.Secrets.Ask(host, new SecretRequest { Secret = _password }, _ => world.Queue.AfterMs(RepeatMs, () => OfferUntilStored(version)));
    }

    private void ExpectLogin(SimulatedHost host, string password, bool isAccepted)
    {
        foreach (var port in (int[])[SimulatedClusterTopology.DataPort, SimulatedClusterTopology.SentinelPort])
        {
            RespValue? reply = null;
            world.RunUntil(
                () =>
                {
                    world.Cli.Ask(host, port, ["AUTH", password], answer => reply ??= answer);
                    return reply is not null;
                },
                SpreadMaxMs);
            if (reply is null || reply.IsError == isAccepted)
            {
                throw new InvariantViolation("rotation", $"{host.Name}:{port} answers {password} with {reply?.ToString() ?? "nothing"}");
            }
        }
    }
}
