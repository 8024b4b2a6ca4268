using System.Text;
using AkkaKv.Cluster.Machines;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using Google.Protobuf;

namespace AkkaKv.Simulation.Operators;

/// <summary>What the operator of a world knows of its secret files, and how a command asks a machine about them.</summary>
internal sealed class MachineSecrets(ClusterSimulation world)
{
    /// <summary>The simulated <c>data-dir</c> is <c>/data</c>, so the root is the directory of <c>akkakv start</c>.</summary>
    public const string PasswordFile = "/password", ClusterSecretFile = "/cluster-secret";

    private const long TimeoutMs = 5_000;

    /// <summary>The newest token, with which machines join.</summary>
    public JoinToken Token { get; set; } = JoinToken.Parse("akkakv-" + new string('0', 64))!;

    /// <summary>The token that is being replaced; null outside a rotation.</summary>
    public JoinToken? FormerToken { get; set; }

    /// <summary>The cluster's hash seed, once it no longer follows from the token.</summary>
    private ulong? _hashSeed;

    /// <summary>Writes the files of a new machine. A joining machine gets only the present password, without its version.</summary>
    public static void PrepareDirectory(SimulatedHost host)
    {
        if (!host.World.Options.RotatesSecrets)
        {
            return;
        }

        var (disk, secrets) = (host.Disk.Mount(), host.World.Secrets);
        DurableFiles.Write(disk, "/join-token", Encoding.UTF8.GetBytes(secrets.Token.Text));
        DurableFiles.Write(disk, ClusterSecretFile, Encoding.UTF8.GetBytes(secrets.Token.ClusterSecret));
        DurableFiles.Write(disk, PasswordFile, Encoding.UTF8.GetBytes(host.World.ClientPassword!));
        if (secrets._hashSeed is { } seed)
        {
            DurableFiles.CreateDirectory(disk, host.Directory);
            new SecretRecordFile(disk, host.Directory).Write(new SecretRecord { HashSeed = seed });
        }

        host.Disk.Unmount();
    }

    /// <summary>The text of a machine's secret file; empty if it is missing.</summary>
    public static string Read(SimulatedHost host, string path) =>
        Encoding.UTF8.GetString(host.Disk.Snapshot().Files.FirstOrDefault(file => file.Path == path)?.Bytes ?? []).TrimEnd('\n');

    /// <summary>Sends a request as a member. The report is null if the machine does not answer, or refuses.</summary>
    /// <param name="host">The machine.</param>
    /// <param name="request">The change, or an empty request.</param>
    /// <param name="answered">Called once.</param>
    /// <param name="token">The only token that the caller has; null for those of the operator.</param>
    public void Ask(SimulatedHost host, SecretRequest request, Action<SecretReport?> answered, JoinToken? token = null)
    {
        var address = new HostPort(host.Address, SimulatedClusterTopology.DataPort);
        var secret = token is null ? new CurrentAndPreviousSecret(Token.ClusterSecret, FormerToken?.ClusterSecret ?? "") : new(token.ClusterSecret);
        var proof = new MemberProof(secret, address, HasPassword: true);
        var link = world.Cli.Connect(host, address.Port);
        link.Call(MemberProof.ChallengeRequest, TimeoutMs, challenge =>
        {
            if (challenge is not null && proof.Answer(challenge.Text, address.ToString()) is { } answer)
            {
                string[] command = ["CLIENT", "ROUTED", "SECRETS", Convert.ToBase64String(request.ToByteArray())];
                link.Send([answer, command], TimeoutMs, (replies, _) => End(replies is [_, { IsError: false } reply] ? reply : null));
            }
            else
            {
                End(null);
            }
        });

        void End(RespValue? reply)
        {
            link.Close();
            var report = reply is null ? null : SecretReport.Parser.ParseFrom(Convert.FromBase64String(reply.Text));
            _hashSeed = report is { HasHashSeed: true } ? report.HashSeed : _hashSeed;
            answered(report);
        }
    }
}
