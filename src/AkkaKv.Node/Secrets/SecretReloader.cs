using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Node.Secrets;

/// <summary>Reloads a node's secrets when their files change. The passwords of private keys are reloaded with the certificates instead.</summary>
/// <remarks>A file is listed twice if a later data node has read the configuration again. Both of its secrets then change together.</remarks>
public sealed class SecretReloader(IEnumerable<SecretFile> files, FileWatcher watcher, ILog log)
{
    private readonly WatchedFileGroup[] _watches =
    [
        .. files
            .Where(file => file is { IsKeyPassword: false, IsPipe: false })
            .GroupBy(file => (file.Setting, file.Path))
            .Select(same => watcher.Watch(same.Key.Setting, () => same.First().Paths, contents => Apply([.. same], contents, log), log)),
    ];

    /// <summary>Whether one of the secret files is currently unusable. Safe from any thread.</summary>
    public bool HasFailed => _watches.Any(watch => watch.HasFailed);

    /// <summary>Stops watching the files.</summary>
    public void Stop() => Array.ForEach(_watches, watch => watch.Dispose());

    private static string? Apply(List<SecretFile> same, FileGroupReadResult contents, ILog log)
    {
        var file = same[0];
        if (file.TryRead(contents, out var secret) is { } problem)
        {
            return problem;
        }

        var hasChanged = false;
        same.ForEach(one => hasChanged |= one.Secret.Change(secret));
        if (hasChanged)
        {
            log.Info("Reloaded {0} from {1}, {2} a previous secret", file.Setting, file.Path, secret.Accepted.Count > 1 ? "with" : "without");
        }

        return null;
    }
}
