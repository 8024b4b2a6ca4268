using System.Text;
using AkkaKv.Cluster.Machines;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using Google.Protobuf;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Takes the steps of <c>akkakv rotate password</c> as a command that always crashes: it reaches one machine, and the machines have to do the rest.
/// </summary>
internal sealed class PasswordRotator(ClusterSimulation world, MachineOperator machines)
{
    /// <summary>The simulated <c>data-dir</c> is <c>/data</c>, so the root is the directory of <c>akkakv start</c>.</summary>
    public const string PasswordFile = "/password";

    private const long RepeatMs = 700;
    private const long TimeoutMs = 5_000;
    private const long SpreadMaxMs = 30_000;

    /// <summary>A machine loads a changed file within this time.</summary>
    private const long LoadMs = 3_000;

    private SharedSecret _password = new() { Name = SharedSecrets.Password, Value = SimulatedClusterTopology.Password };
    private string? _retired;

    /// <summary>Writes the files of a new machine. A joining machine gets only the present password, without its version.</summary>
    public static void PrepareDirectory(SimulatedHost host)
    {
        if (host.World.Options.RotatesPassword)
        {
            var disk = host.Disk.Mount();
            DurableFiles.Write(disk, "/join-token", Encoding.UTF8.GetBytes("akkakv-" + new string('0', 64)));
            DurableFiles.Write(disk, PasswordFile, Encoding.UTF8.GetBytes(host.World.ClientPassword!));
            host.Disk.Unmount();
        }
    }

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

    private static string Read(SimulatedHost host, string path) =>
        Encoding.UTF8.GetString(host.Disk.Snapshot().Files.FirstOrDefault(file => file.Path == path)?.Bytes ?? []).TrimEnd('\n');

    private bool HasPassword(SimulatedHost host) =>
        Read(host, PasswordFile) == _password.Value && Read(host, PasswordFile + ".previous") == _password.Previous;

    private void OfferUntilStored(long version)
    {
        if (version != _password.Version || machines.Machines.Exists(HasPassword))
        {
            return;
        }

        var host = world.Random.Pick([.. machines.Machines]);
        var address = new HostPort(host.Address, SimulatedClusterTopology.DataPort);
        var proof = new MemberProof(new CurrentAndPreviousSecret(SimulatedClusterTopology.ClusterSecret), address, HasPassword: true);
        var request = Convert.ToBase64String(new SecretRequest { Secret = _password }.ToByteArray());
        var link = world.Cli.Connect(host, address.Port);
        world.Trace.Note("operator", $"offers {host.Name} version {version} of the password");
        link.Call(MemberProof.ChallengeRequest, TimeoutMs, challenge =>
        {
            if (challenge is not null && proof.Answer(challenge.Text, address.ToString()) is { } answer)
            {
                link.Send([answer, ["CLIENT", "ROUTED", "SECRETS", request]], TimeoutMs, (_, _) => Repeat());
            }
            else
            {
                Repeat();
            }
        });

        void Repeat()
        {
            link.Close();
            world.Queue.AfterMs(RepeatMs, () => OfferUntilStored(version));
        }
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
