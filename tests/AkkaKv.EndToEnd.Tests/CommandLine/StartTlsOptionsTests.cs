using System.Collections;
using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Server.Administration;
using AkkaKv.Server.CommandLine;
using AkkaKv.Server.Start;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>What the TLS options of <c>akkakv start</c> leave in a directory. No process is started.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class StartTlsOptionsTests : IDisposable
{
    private readonly TestDirectory _folder = new();
    private readonly TestCertificateAuthority _company = new();
    private readonly StartDirectory _directory;

    public StartTlsOptionsTests()
    {
        _directory = new StartDirectory(_folder.FullName);
        _directory.WriteDraft("10.0.0.11", zone: "", "10.0.0.11", JoinToken.Create(), "password");
        _directory.Commit();
    }

    public void Dispose()
    {
        _directory.Dispose();
        _company.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void The_certificate_and_its_names_outlast_starts_without_them()
    {
        string before = File.ReadAllText(_directory.Configuration);
        Save("--tls-name", "kv.example");
        Save("--tls");
        Save();

        using var certificate = X509Certificate2.CreateFromPemFile(Load().Settings!.Tls.ApplicationCertFile);
        Assert.All(["10.0.0.11", "kv.example", "localhost", "::1"], host => Assert.True(certificate.MatchesHostname(host)));
        Assert.True(Load().Settings!.Router is { Port: 0, TlsPort: 6379 });
        Assert.True(Load("akkakv.router.tls-port=6390").Settings!.Router is { Port: 6379, TlsPort: 6390 });
        Assert.Equal(before, File.ReadAllText(_directory.Configuration));
    }

    [Fact]
    public void The_certificate_moves_with_the_directory()
    {
        Save("--tls");
        using var moved = new StartDirectory(Path.Combine(_company.Folder, "moved"));
        Directory.Move(_directory.FullPath, moved.FullPath);
        Directory.CreateDirectory(_directory.FullPath);

        moved.FollowMove();

        LoadedConfiguration loaded = ConfigurationLoader.Load(SystemDisk.Instance, moved.ConfigurationFiles, [], new Hashtable());
        Assert.Empty(ConfigurationCheckCommand.CheckCertificates(loaded).Problems);
    }

    [Fact]
    public void An_own_certificate_stays_when_later_options_are_wrong()
    {
        var (certificate, key) = _company.Node;
        Save("--tls-cert-file", certificate, "--tls-key-file", key);
        Save("--tls");
        Assert.Throws<AdminException>(() => Save("--tls-cert-file", certificate));
        Assert.Throws<AdminException>(() => Save("--tls-cert-file", _company.Issue("other").CertFile, "--tls-key-file", key));
        Assert.Throws<AdminException>(() => Save("--tls-name", "kv.example:6379"));
        Assert.Equal(certificate, Load().Settings!.Tls.ApplicationCertFile);
    }

    [Fact]
    public void A_foreign_certificate_for_the_members_is_refused_with_the_right_options() => Assert.Contains(
        "--tls-cert-file", Assert.Single(Load($"akkakv.tls.cert-file={_company.Node.CertFile}", $"akkakv.tls.key-file={_company.Node.KeyFile}").Problems));

    [Fact]
    public void The_authority_of_an_earlier_release_gets_the_extensions_for_strict_clients_and_others_stay()
    {
        using var current = X509Certificate2.CreateFromPem(File.ReadAllText(_directory.Authority));
        using var signer = ECDsa.Create();
        using X509Certificate2 earlier = new CertificateRequest(current.SubjectName, current.PublicKey, HashAlgorithmName.SHA256)
            .Create(current.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), current.NotBefore, current.NotAfter, [1]);
        File.WriteAllLines(_directory.Authority, [earlier.ExportCertificatePem(), File.ReadAllText(_company.CaFile)]);

        Save("--tls");

        using var renewed = X509Certificate2.CreateFromPem(File.ReadAllText(_directory.Authority));
        Assert.Single(renewed.Extensions.OfType<X509KeyUsageExtension>());
        Assert.Contains(File.ReadAllText(_company.CaFile), File.ReadAllText(_directory.Authority));
        Assert.Empty(Load().Problems);
    }

    private void Save(params string[] arguments)
    {
        var (options, command) = (new StartTlsOptions(), new Command(StartCommand.Name));
        options.AddTo(command);
        options.Save(command.Parse(arguments), _directory, Read([]).Settings!);
    }

    private LoadedConfiguration Load(params string[] sets) => ConfigurationCheckCommand.CheckCertificates(Read(sets));

    private LoadedConfiguration Read(string[] sets) => ConfigurationLoader.Load(SystemDisk.Instance, _directory.ConfigurationFiles, sets, new Hashtable());
}
