using System.Globalization;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Certificates;
using AkkaKv.Node.Operations;
using AkkaKv.Node.Secrets;
using AkkaKv.Platform;
using AkkaKv.Settings;
using AkkaKv.Tests.LifeCycle;
using AkkaKv.Tests.Persistence.Aof;

namespace AkkaKv.Tests.Certificates;

/// <summary>One process's certificate files and their reloader, on the test's clock.</summary>
internal sealed class CertificateReloaderFixture : ILog, IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly ManualClockAndWorkers _machine = new() { MonotonicMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() };
    private readonly CertificateReloader _reloader;

    public CertificateReloaderFixture(TestCertificateAuthority authority, bool startsWithoutTls = false)
    {
        var password = new SecretFile("akkakv.tls.key-password", Write("password", ""));
        Files = new TlsSettings
        {
            CertFile = Write("crt", ""),
            KeyFile = Write("key", ""),
            CaFile = Write("ca", ""),
            KeyPasswordSource = new KeyPasswordSource(password.Secret, ""),
        };
        Install(authority.Node);
        Trust(authority);
        Tls = new TlsContext(startsWithoutTls ? new TlsSettings() : Files);
        _reloader = new CertificateReloader(
            Tls, [password], new FileWatcher(MachineServices.Real.Disk, _machine), _machine.Machine with { Workers = new ManualBackgroundWorkRunner() }, this);
        _reloader.Start();
    }

    public TlsSettings Files { get; }

    public TlsContext Tls { get; }

    public List<string> Lines { get; } = [];

    public TlsReport Report => _reloader.Describe()!;

    public string Subject => Tls.Certificates.Server!.Subject;

    public string Write(string name, string text) => _directory.Write(name, text);

    public void Install((string CertFile, string KeyFile) issued)
    {
        File.Copy(issued.CertFile, Files.CertFile, overwrite: true);
        File.Copy(issued.KeyFile, Files.KeyFile, overwrite: true);
    }

    public void Trust(params TestCertificateAuthority[] authorities) =>
        File.WriteAllLines(Files.CaFile, authorities.Select(authority => File.ReadAllText(authority.CaFile)));

    /// <summary>Runs the certificate reloader's polls until changed files have been applied and rejected files have been retried.</summary>
    public void Poll(TimeSpan after = default)
    {
        _machine.MonotonicMs += (long)after.TotalMilliseconds;
        for (var second = 0; second < 6; second++, _machine.MonotonicMs += 1000)
        {
            _machine.Step("file watcher");
        }
    }

    public void Debug(string format, params object?[] arguments) => Info(format, arguments);

    public void Info(string format, params object?[] arguments) => Lines.Add(string.Format(CultureInfo.InvariantCulture, format, arguments));

    public void Warning(string format, params object?[] arguments) => Info(format, arguments);

    public void Error(string format, params object?[] arguments) => Info(format, arguments);

    public void Error(Exception cause, string format, params object?[] arguments) => throw cause;

    public void Dispose()
    {
        _reloader.Dispose();
        _directory.Dispose();
    }
}
