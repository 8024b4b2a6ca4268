using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Operations;
using AkkaKv.Node.Secrets;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Node.Certificates;

/// <summary>
/// Reloads a <see cref="TlsContext"/> when its certificate files change, and checks the certificates for expiry. A reload applies either all files or none.
/// Safe from any thread.
/// </summary>
/// <param name="tls">The certificates in use.</param>
/// <param name="passwords">The files that hold the passwords of the private keys.</param>
/// <param name="watcher">Polls the certificate files for changes.</param>
/// <param name="machine">The clock, the disk and timers.</param>
/// <param name="log">The log, which gets a line for each certificate reload and each new problem.</param>
public sealed class CertificateReloader(TlsContext tls, IReadOnlyList<SecretFile> passwords, FileWatcher watcher, MachineServices machine, ILog log)
    : IDisposable
{
    private static readonly TimeSpan ExpiryCheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>Time for a closed link to be opened again before the next one closes, so that a master keeps its majority and its lease.</summary>
    private static readonly TimeSpan LinkClosingInterval = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly CertificateExpiry _expiry = new(tls, log);
    private volatile WatchedFileGroup? _watch;
    private IDisposable? _timer;
    private bool _isDisposed;

    /// <summary>
    /// The TLS settings and the listing of the CA directory from when the file watcher last read the certificates. Only the watcher's thread accesses this
    /// field.
    /// </summary>
    private (TlsSettings Settings, string[] Directory) _listed = (tls.Settings, []);

    /// <summary>Starts watching the certificate files, now or when CONFIG SET names the first file.</summary>
    public void Start()
    {
        tls.SettingsChanged += Watch;
        Watch();
    }

    /// <summary>Reports the certificates' expiry and any reload problem; null while there are no certificates.</summary>
    public TlsReport? Describe() => _expiry.Describe(machine.Clock.UtcNow) is { Count: > 0 } certificates ? new TlsReport(certificates, _watch?.Problem) : null;

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _watch?.Dispose();
            _timer?.Dispose();
        }
    }

    private void Watch()
    {
        lock (_lock)
        {
            if (_isDisposed || tls.Certificates == default)
            {
                return;
            }

            _watch?.Dispose();
            _watch = tls.HasPipe ? null : watcher.Watch("the TLS certificates", ListFiles, Apply, log);
            if (_timer is null)
            {
                CheckExpiry();
            }
        }
    }

    private void CheckExpiry()
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            _expiry.Warn(machine.Clock.UtcNow);
            _timer = machine.Workers.RunAfter(ExpiryCheckInterval, CheckExpiry);
        }
    }

    private string[] ListFiles()
    {
        var settings = tls.Settings;
        _listed = (settings, settings.CaDir.Length > 0 ? machine.Disk.ListFiles(settings.CaDir) : []);
        return [.. settings.Files, .. _listed.Directory, .. passwords.SelectMany(file => file.Paths)];
    }

    private string? Apply(FileGroupReadResult contents)
    {
        foreach (var file in passwords)
        {
            if (file.TryRead(contents, out var password) is { } problem)
            {
                return problem;
            }

            file.Secret.Change(password);
        }

        try
        {
            var trustedItself = tls.TrustsOwnCertificate();
            if (tls.Reload(_listed.Settings, new TlsFiles(contents.GetText, _ => _listed.Directory), machine.Clock.UtcNow))
            {
                LogReload(trustedItself);
                CloseOutdatedLinks();
            }

            return null;
        }
        catch (TlsConfigurationException failure)
        {
            return failure.Message;
        }
    }

    private void CloseOutdatedLinks()
    {
        if (tls.Links?.CloseSomeOutdated() == true)
        {
            machine.Workers.RunAfter(LinkClosingInterval, CloseOutdatedLinks);
        }
    }

    private void LogReload(bool trustedItself)
    {
        log.Info("Reloaded the TLS certificates: {0}",
            string.Join(", ", _expiry.Describe(machine.Clock.UtcNow).Select(certificate => $"{certificate.Kind} valid until {certificate.ExpiresAt:u}")));

        // If the node's own certificate is no longer trusted after the reload, log a warning but keep the reload. The configured CAs may be meant only for
        // clients, and removing a CA must always take effect.
        if (trustedItself && !tls.TrustsOwnCertificate())
        {
            log.Warning("{0} is not issued by a trusted authority, so processes with the same authorities refuse it. "
                + "Add its authority or its intermediate certificates", tls.Settings.CertFile);
        }
    }
}
