using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Certificates;

namespace AkkaKv.Tests.Certificates;

/// <summary>Tests which changes to TLS certificate files are reloaded, and what is logged about them.</summary>
public sealed class CertificateReloadTests : IDisposable
{
    private readonly TestCertificateAuthority _authority = new();
    private readonly CertificateReloaderFixture _process;

    public CertificateReloadTests() => _process = new CertificateReloaderFixture(_authority);

    public void Dispose()
    {
        _process.Dispose();
        _authority.Dispose();
    }

    [Fact]
    public void A_renewal_is_applied_with_one_log_line_and_unchanged_files_cause_none()
    {
        _process.Poll();
        _process.Install(_authority.Issue("renewed"));
        _process.Poll();

        Assert.Equal("CN=renewed", _process.Subject);
        Assert.StartsWith("Reloaded", Assert.Single(_process.Lines));
    }

    [Theory]
    [InlineData("other key", "cannot be used with the certificate")]
    [InlineData("no key", "does not exist")]
    [InlineData("empty bundle", "no certificate")]
    [InlineData("half a bundle", "incomplete")]
    [InlineData("half a chain", "incomplete")]
    [InlineData("expired", "expired at")]
    [InlineData("expired authority", "no authority is valid")]
    public void A_bad_replacement_is_reported_once_and_taken_when_it_is_good(string fault, string reason)
    {
        var (renewed, files) = (_authority.Issue("renewed"), _process.Files);
        _process.Install(renewed);
        Action damage = fault switch
        {
            "other key" => () => _process.Install((renewed.CertFile, _authority.Node.KeyFile)),
            "no key" => () => File.Delete(files.KeyFile),
            "empty bundle" => () => _process.Trust(),
            "half a bundle" => () => File.AppendAllText(files.CaFile, File.ReadAllText(files.CaFile)[..200]),
            "half a chain" => () => File.AppendAllText(files.CertFile, "\n-----BEG"),
            "expired" => () => _process.Install(_authority.Issue("expired", daysLeft: -1)),
            _ => () => File.Copy(_authority.Issue("expired", daysLeft: -1).CertFile, files.CaFile, overwrite: true),
        };
        damage();
        _process.Poll();
        Assert.Throws<TlsConfigurationException>(() => _process.Tls.Change(files with { SessionCaching = false }));
        Assert.Equal("CN=node", _process.Subject);
        Assert.Contains(reason, Assert.Single(_process.Lines));
        Assert.Contains(reason, _process.Report.ReloadProblem);

        _process.Install(renewed);
        _process.Trust(_authority);
        _process.Poll();
        Assert.Equal(("CN=renewed", null), (_process.Subject, _process.Report.ReloadProblem));
    }

    [Fact]
    public void A_certificate_is_taken_when_it_becomes_valid()
    {
        _process.Install(_authority.Issue("tomorrow", daysOld: -1));
        _process.Poll();
        Assert.Equal("CN=node", _process.Subject);

        _process.Poll(after: TimeSpan.FromDays(2));
        Assert.Equal("CN=tomorrow", _process.Subject);
    }

    [Fact]
    public void An_encrypted_key_is_loaded_once_the_current_or_previous_password_matches()
    {
        _process.Install(_authority.Issue("encrypted", "first-password"));
        _process.Write("password", "second-password\n");
        _process.Poll();
        Assert.DoesNotContain("-password", Assert.Single(_process.Lines));
        Assert.Contains("check its password", _process.Report.ReloadProblem);

        _process.Write("password.previous", "first-password");
        _process.Poll();
        Assert.Equal("CN=encrypted", _process.Subject);
    }

    [Fact]
    public void Files_that_CONFIG_SET_names_are_watched_and_an_earlier_read_does_not_undo_it()
    {
        using var process = new CertificateReloaderFixture(_authority, startsWithoutTls: true);
        var before = process.Tls.Settings;
        process.Tls.Change(process.Files);
        Assert.False(process.Tls.Reload(before, new TlsFiles(File.ReadAllText, Directory.GetFiles), DateTimeOffset.UtcNow));

        process.Install(_authority.Issue("renewed"));
        process.Poll();
        Assert.Equal("CN=renewed", process.Subject);
    }

    [Fact]
    public void A_CA_directory_is_watched_and_removing_the_CA_of_the_node_logs_a_warning()
    {
        using var other = new TestCertificateAuthority();
        _process.Tls.Change(_process.Files with { CaFile = "", CaDir = other.Folder });
        var added = Path.Combine(other.Folder, "added.crt");
        File.Copy(_authority.CaFile, added);
        _process.Poll();
        Assert.True(_process.Tls.TrustsOwnCertificate());

        File.Delete(added);
        _process.Poll();
        Assert.Contains("not issued by a trusted authority", _process.Lines[^1]);
    }

    [Fact]
    public void The_expiry_is_the_earliest_of_the_chain()
    {
        using var intermediate = new TestCertificateAuthority(_authority);
        _process.Install(intermediate.Node);
        File.AppendAllLines(_process.Files.CertFile, ["", File.ReadAllText(intermediate.CaFile)]);
        _process.Poll();

        Assert.Equal([("server", 5), ("authority", 30)],
            _process.Report.Certificates.Select(found => (found.Kind, (int)Math.Round((found.ExpiresAt - DateTimeOffset.UtcNow).TotalDays))));
    }

    [Theory]
    [InlineData(1, 4, 3)]
    [InlineData(90, 18 * 24, 22)]
    [InlineData(365, 30 * 24, 34)]
    public void Warnings_begin_in_the_last_fifth_or_thirty_days_before_the_expiry(int days, int hoursLeft, int warnings)
    {
        var (certificate, key) = _authority.Issue("short", daysLeft: days, daysOld: 0);
        var expiry = new CertificateExpiry(new TlsContext(new TlsSettings { CertFile = certificate, KeyFile = key, AuthClients = TlsClientAuth.No }), _process);
        var end = expiry.Describe(DateTimeOffset.UtcNow)[0].ExpiresAt;
        expiry.Warn(end.AddHours(-hoursLeft - 1));
        Assert.Empty(_process.Lines);

        for (var hour = -hoursLeft; hour < 12; hour++)
        {
            expiry.Warn(end.AddHours(hour));
        }

        Assert.Equal(warnings, _process.Lines.Count(line => line.Contains("'CN=short' expires at")));
        Assert.Single(_process.Lines, line => line.Contains("expired at"));
    }
}
