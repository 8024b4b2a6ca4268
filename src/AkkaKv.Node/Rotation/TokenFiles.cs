using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.Network.Tls;
using AkkaKv.Settings;

namespace AkkaKv.Node.Rotation;

/// <summary>The secret and the certificates that follow from a machine's tokens. Files that are right stay as they are, so a write can be repeated.</summary>
internal sealed class TokenFiles(SecretDirectory directory)
{
    /// <summary>The generated certificate for applications, with its key.</summary>
    public const string ApplicationCertificate = "tls.pem";

    private const string Authorities = "ca.crt";
    private const string Certificate = "node.crt";
    private const string Key = "node.key";
    private const string Secret = "cluster-secret";

    /// <summary>Whether the configuration names these files, and not an operator's own.</summary>
    public bool AreUsedBy(NodeSettings settings) =>
        directory.IsPathOf(Secret, settings.SecretFileOf("akkakv.cluster.secret")?.Path) && directory.IsPathOf(Authorities, settings.Tls.CaFile)
        && directory.IsPathOf(Certificate, settings.Tls.CertFile) && directory.IsPathOf(Key, settings.Tls.KeyFile) && settings.Tls.ClientCertFile.Length == 0;

    /// <summary>Makes the cluster's secret that of the tokens. Throws what the disk throws.</summary>
    public void WriteSecret(MachineTokens tokens)
    {
        var other = tokens.Accepted.FirstOrDefault(token => token.Text != tokens.InUse.Text);
        directory.WriteWithPrevious(Secret, tokens.InUse.ClusterSecret, other?.ClusterSecret ?? "");
    }

    /// <summary>Makes the certificates those of the tokens. Throws what the disk throws.</summary>
    public void WriteCertificates(MachineTokens tokens)
    {
        WriteAuthorities(tokens.Accepted);
        if (!HasKeyFrom(tokens.InUse))
        {
            var (_, certificate, key) = tokens.InUse.IssueCertificate();
            directory.Write(Key, key);
            directory.Write(Certificate, certificate);
        }

        if (ReadCertificates(ApplicationCertificate) is [var served, ..] && served.Issuer != tokens.ForApplications.AuthorityName)
        {
            directory.Write(ApplicationCertificate, tokens.ForApplications.IssueForApplications(JoinToken.HostsOf(served)));
        }
    }

    /// <summary>Authorities that an operator has added stay.</summary>
    private void WriteAuthorities(JoinToken[] accepted)
    {
        var present = ReadCertificates(Authorities);
        var own = accepted.Select(
            token => present.FirstOrDefault(one => one.Subject == token.AuthorityName)?.ExportCertificatePem() ?? token.ExportAuthority());
        var added = present.Where(one => !one.Subject.StartsWith(JoinToken.AuthorityNamePrefix, StringComparison.Ordinal));
        directory.Write(Authorities, string.Join('\n', own.Concat(added.Select(one => one.ExportCertificatePem()))));
    }

    /// <summary>A crash between the two files leaves a key that does not fit the certificate.</summary>
    private bool HasKeyFrom(JoinToken token)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(directory.Read(Certificate), directory.Read(Key));
            return certificate.Issuer == token.AuthorityName;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    private X509Certificate2Collection ReadCertificates(string name)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(directory.Read(name));
        return certificates;
    }
}
