using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Node.Secrets;

/// <summary>Reloads a node's secrets when their files change. The passwords of private keys are reloaded with the certificates instead.</summary>
public sealed class SecretReloader(IEnumerable<SecretFile> files, FileWatcher watcher, ILog log)
{
    private readonly WatchedFileGroup[] _watches =
    [
        .. files
            .Where(file => file is { IsKeyPassword: false, IsPipe: false })
            .Select(file => watcher.Watch(file.Setting, () => file.Paths, contents => Apply(file, contents, log), log)),
    ];

    /// <summary>Whether one of the secret files is currently unusable. Safe from any thread.</summary>
    public bool HasFailed => _watches.Any(watch => watch.HasFailed);

    private static string? Apply(SecretFile file, FileGroupReadResult contents, ILog log)
    {
        if (file.TryRead(contents, out var secret) is { } problem)
        {
            return problem;
        }

        if (file.Secret.Change(secret))
        {
            log.Info("Reloaded {0} from {1}, {2} a previous secret", file.Setting, file.Path, secret.Accepted.Count > 1 ? "with" : "without");
        }

        return null;
    }
}
