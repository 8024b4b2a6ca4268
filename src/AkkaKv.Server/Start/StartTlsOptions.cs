using System.CommandLine;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Rotation;
using AkkaKv.Platform;
using AkkaKv.Server.Administration;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>
/// The options of <c>akkakv start</c> that give applications TLS. Every start saves them, so that a later one without them does not open a plain port.
/// </summary>
internal sealed class StartTlsOptions
{
    /// <summary>A proxy beside the application, or a container's published port, has one of these names.</summary>
    private static readonly string[] LoopbackNames = ["localhost", "127.0.0.1", "::1"];

    private readonly Option<bool> _tls = new("--tls")
    {
        Description = "Serve applications with TLS, also after later starts. They must trust ca.crt from the directory.",
    };

    private readonly Option<string[]> _names = new("--tls-name")
    {
        Description = "A further name or address for the generated certificate, such as a load balancer's. May be repeated. Implies --tls.",
        HelpName = "host",
    };

    private readonly Option<string?> _certFile = new("--tls-cert-file")
    {
        Description = "Your own certificate for applications, followed by its intermediates. It is reloaded when it changes. Implies --tls.",
        HelpName = "file",
    };

    private readonly Option<string?> _keyFile = new("--tls-key-file") { Description = "The unencrypted key of --tls-cert-file.", HelpName = "file" };

    /// <summary>Adds the options to the command.</summary>
    public void AddTo(Command command) => Array.ForEach<Option>([_tls, _names, _certFile, _keyFile], command.Add);

    /// <summary>Saves the options in the directory. <c>--tls</c> alone keeps the certificate that the machine has.</summary>
    /// <exception cref="AdminException">An option is wrong. Nothing was changed.</exception>
    public void Save(ParseResult parsed, StartDirectory directory, NodeSettings settings)
    {
        var (names, certFile, keyFile) = (parsed.GetValue(_names) ?? [], parsed.GetValue(_certFile), parsed.GetValue(_keyFile));
        if ((certFile ?? keyFile) is not null)
        {
            if (string.IsNullOrEmpty(certFile) || string.IsNullOrEmpty(keyFile) || names.Length > 0)
            {
                throw new AdminException("For your own certificate, give both --tls-cert-file and --tls-key-file, and no --tls-name.");
            }

            UseOwn(directory, Path.GetFullPath(certFile), Path.GetFullPath(keyFile));
        }
        else if (names.Length > 0 || (parsed.GetValue(_tls) && !settings.Tls.HasApplicationCertificate))
        {
            if (Array.Find(names, name => !IsHost(name)) is { } wrong)
            {
                throw new AdminException($"--tls-name: expected an address or a host name in ASCII, without a port, found '{wrong}'.");
            }

            Issue(directory, settings, [settings.Cluster.PresentHost, .. names, .. settings.Http.Names, Dns.GetHostName(), .. LoopbackNames]);
            directory.WriteTlsConfiguration(directory.ApplicationCertificate, directory.ApplicationCertificate);
        }
    }

    /// <summary>Adds a machine's new address to its generated certificate, if it has one.</summary>
    public static void AddName(StartDirectory directory, NodeSettings settings, string address)
    {
        if (File.Exists(directory.ApplicationCertificate))
        {
            using var earlier = X509Certificate2.CreateFromPem(File.ReadAllText(directory.ApplicationCertificate));
            Issue(directory, settings, [address, .. JoinToken.HostsOf(earlier)]);
        }
    }

    private static bool IsHost(string name) => !name.StartsWith('[') && Ascii.IsValid(name) && Uri.CheckHostName(name) != UriHostNameType.Unknown;

    private static void UseOwn(StartDirectory directory, string certFile, string keyFile)
    {
        try
        {
            if (new TlsContext(new TlsSettings { CertFile = certFile, KeyFile = keyFile, AuthClients = TlsClientAuth.No }).HasPipe)
            {
                throw new AdminException("--tls-cert-file and --tls-key-file must be regular files, because later starts read them again.");
            }
        }
        catch (TlsConfigurationException failure)
        {
            throw new AdminException($"--tls-{failure.Setting}: {failure.Message}");
        }

        directory.WriteTlsConfiguration(certFile, keyFile);
    }

    private static void Issue(StartDirectory directory, NodeSettings settings, string[] hosts)
    {
        var files = new SecretDirectory(SystemDisk.Instance, settings);
        JoinToken token = MachineTokens.Of(files.ReadRecord(), files).ForApplications;
        if (token.RenewAuthority(File.ReadAllText(directory.Authority)) is { } authorities)
        {
            StartDirectory.Write(directory.Authority, authorities);
        }

        StartDirectory.Write(directory.ApplicationCertificate, token.IssueForApplications(hosts.Where(IsHost).Distinct(StringComparer.OrdinalIgnoreCase)));
    }
}
