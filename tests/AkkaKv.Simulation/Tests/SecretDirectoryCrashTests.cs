using System.Collections;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaKv.Cluster.Machines;
using AkkaKv.Configuration;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Settings;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Tests;

/// <summary>A machine loses power at every disk call of every step of a token's rotation, and starts again.</summary>
[Trait("Suite", "Core")]
public sealed class SecretDirectoryCrashTests
{
    private static readonly TokenPhase[] Phases = [TokenPhase.Trusting, TokenPhase.Using, TokenPhase.Serving, TokenPhase.Finished];

    private readonly JoinToken _old = JoinToken.Create();
    private readonly JoinToken _new = JoinToken.CreateForRotation();

    [Fact]
    public void The_files_are_those_of_the_step_before_or_of_the_step_after()
    {
        var crashes = 0;
        for (var hasCrashed = true; hasCrashed; crashes++)
        {
            var disk = new SimulatedDisk(new SimulationRandom((ulong)crashes), () => DateTimeOffset.UnixEpoch);
            var settings = Found(disk.Mount());
            hasCrashed = false;
            disk.CrashAfter(crashes + 1, () =>
            {
                hasCrashed = true;
                disk.PowerCut();
            });
            try
            {
                Rotate(new SecretDirectory(disk.Mount(), settings));
            }
            catch (IOException) when (hasCrashed)
            {
                // The process has ended with its machine.
            }

            disk.Unmount();
            var mounted = disk.Mount();
            var directory = new SecretDirectory(mounted, settings);
            AssertFiles(mounted, directory.Complete().Phase);
            Rotate(directory);
            AssertFiles(mounted, TokenPhase.Finished);
        }

        Assert.True(crashes > 50, $"Only {crashes} disk calls");
    }

    private NodeSettings Found(IDisk disk)
    {
        var (authority, certificate, key) = _old.IssueCertificate();
        (string Name, string Text)[] files =
        [
            ("join-token", _old.Text), ("cluster-secret", _old.ClusterSecret), ("ca.crt", authority), ("node.crt", certificate), ("node.key", key),
            ("tls.pem", _old.IssueForApplications(["kv.example", "10.0.0.11"])),
        ];
        Array.ForEach(files, file => DurableFiles.Write(disk, "/" + file.Name, Encoding.UTF8.GetBytes(file.Text + "\n")));
        return ConfigurationLoader.Load(disk, [], ["akkakv.data-dir=/node", "akkakv.tls.ca-file=/ca.crt"], new Hashtable()).Settings!;
    }

    private void Rotate(SecretDirectory directory)
    {
        foreach (var phase in Phases)
        {
            var record = directory.Complete();
            var before = MachineTokens.Of(record, directory);
            if (before.After(new TokenChange { Phase = phase, Token = _new.Text, FormerToken = _old.Text }) is { } after)
            {
                after.Replace(before, record);
                directory.Commit(record);
            }
        }
    }

    private void AssertFiles(IDisk disk, TokenPhase phase)
    {
        JoinToken[] accepted = phase == TokenPhase.Settled ? [_old] : phase == TokenPhase.Finished ? [_new] : [_old, _new];
        var inUse = phase >= TokenPhase.Using ? _new : _old;
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(Read("ca.crt"));
        using var member = X509Certificate2.CreateFromPem(Read("node.crt"), Read("node.key"));
        using var served = X509Certificate2.CreateFromPem(Read("tls.pem"), Read("tls.pem"));

        Assert.Equal(accepted.Select(token => token.AuthorityName), authorities.Select(authority => authority.Subject));
        Assert.Equal((inUse.Text, inUse.ClusterSecret, inUse.AuthorityName), (Read("join-token"), Read("cluster-secret"), member.Issuer));
        Assert.Equal(accepted.FirstOrDefault(token => token != inUse)?.ClusterSecret ?? "", Read("cluster-secret.previous"));
        Assert.Equal((phase >= TokenPhase.Serving ? _new : _old).AuthorityName, served.Issuer);
        Assert.True(served.MatchesHostname("kv.example") && served.MatchesHostname("10.0.0.11"));

        string Read(string name) => disk.FileExists("/" + name) ? disk.ReadAllText("/" + name).TrimEnd() : "";
    }
}
