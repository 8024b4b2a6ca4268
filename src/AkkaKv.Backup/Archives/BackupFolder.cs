using AkkaKv.Backup.Archives.Format;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Backup.Archives;

/// <summary>One backup of an archive, as of the newest manifest that was read or written. Backups share no files.</summary>
internal sealed class BackupFolder(ArchiveFiles files, string name)
{
    private const int Attempts = 20;
    private const int SuccessorsTried = 8;

    public string Name => name;

    public string Index => ArchivePathNames.Index(name);

    public bool IsContinuous => name == ArchivePathNames.Follower;

    /// <summary>
    /// The newest manifest; empty if there is none. If <see cref="Damage"/> is set, this is the fallback copy of the manifest, provided that the copy is
    /// readable.
    /// </summary>
    public Manifest Manifest { get; set; } = Manifest.Empty;

    /// <summary>The error that prevents the backup's newest manifest from being read; null if there is none.</summary>
    public BackupException? Damage { get; private set; }

    public FolderEntries Entries { get; private set; } = new([], []);

    /// <summary>Whether the backup has no restore point yet, because it was interrupted or is still running.</summary>
    public bool IsUnfinished => Damage is null && Manifest.NewestPoint() is null;

    public static async Task<List<BackupFolder>> LoadAllAsync(ArchiveFiles files, CancellationToken stop)
    {
        var names =
            (await files.ListAsync("", stop)).Folders.Where(folder => folder == ArchivePathNames.Follower || ArchivePathNames.StartOf(folder) is not null);
        return await ConcurrentStoreCalls.MapAsync(names, async folder =>
        {
            var backup = new BackupFolder(files, folder);
            await backup.LoadAsync(stop);
            return backup;
        });
    }

    public async Task LoadAsync(CancellationToken stop)
    {
        try
        {
            (Manifest, Damage) = (await ReadNewestAsync(stop), null);
        }
        catch (BackupException e) when (e.Failure == BackupFailureKind.Damaged)
        {
            Damage = e;
            await ConcurrentStoreCalls.SettleAsync(UseSpareAsync());
        }

        async Task UseSpareAsync() => Manifest = await ReadFallbackManifestAsync(stop) ?? Manifest;
    }

    public async Task<Manifest?> ReadFallbackManifestAsync(CancellationToken stop) =>
        FindNewest(ArchivePathNames.FallbackManifestPrefix) is { } sequence
            ? await TryReadAsync(ArchivePathNames.FallbackManifestPrefix, sequence, stop)
            : null;

    /// <summary>
    /// Runs a read against the backup's manifest, and retries it if it fails because a concurrent writer has replaced or deleted archive files.
    /// </summary>
    public async Task<T> ReadAsync<T>(Func<Manifest, Task<T>> read, CancellationToken stop)
    {
        string? lastProblem = null;
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            var manifest = Manifest;
            try
            {
                return await read(manifest);
            }
            catch (BackupException e) when (e.Failure == BackupFailureKind.Damaged && e.Message != lastProblem)
            {
                if (!await HasChangedAsync(manifest, stop))
                {
                    throw;
                }

                lastProblem = e.Message;
            }
        }

        throw TooSlow();
    }

    /// <summary>Loads the newest manifest, and returns whether it differs from the given one.</summary>
    public async Task<bool> HasChangedAsync(Manifest since, CancellationToken stop)
    {
        var fresh = new BackupFolder(files, name);
        await fresh.LoadAsync(stop);
        if (fresh.Damage is null && (fresh.Manifest.Sequence > Manifest.Sequence || fresh.Manifest.Sequence == 0))
        {
            (Manifest, Entries) = (fresh.Manifest, fresh.Entries);
        }

        return Manifest.Sequence != since.Sequence;
    }

    public async Task<ManifestChainEntry?> FindChainAsync(ManifestPageReader pages, Manifest manifest, string chainId, CancellationToken stop)
    {
        var key = ArchivePathNames.KeyOf(chainId);
        var found = manifest.Chains.FirstOrDefault(chain => chain.Id == chainId) ?? await pages.FindFirstAsync(
            Index, ManifestListTypes.Chains, manifest.EndedChains, key, key, stop);
        return found?.Id == chainId ? found : null;
    }

    public long? FindNewest(string prefix) => Entries.Files.Max(file => ArchivePathNames.SequenceOf(file, prefix));

    private BackupException TooSlow() =>
        new(BackupFailureKind.Unreachable, $"The files in {files.PathOf(name)} are replaced faster than they can be read. Try again, or stop the follower.");

    private async Task<Manifest> ReadNewestAsync(CancellationToken stop)
    {
        for (var attempt = 1; attempt <= Attempts; attempt++)
        {
            Entries = await files.ListAsync(name, stop);
            var spare = FindNewest(ArchivePathNames.FallbackManifestPrefix);
            if (FindNewest(ArchivePathNames.ManifestPrefix) is { } sequence && sequence >= (spare ?? 0))
            {
                if ((await TryReadAsync(ArchivePathNames.ManifestPrefix, sequence, stop) ?? await TryReadSuccessorAsync(sequence, stop)) is { } manifest)
                {
                    return manifest;
                }
            }
            else if (Entries.Files.Any(file => file is ArchivePathNames.Unfinished or ArchivePathNames.Deleting)
                || (Entries.Folders.Count == 0 && spare is null))
            {
                return Manifest.Empty;
            }
            else if (attempt > 2)
            {
                // One directory listing does not prove that the manifest is missing, because listings are not atomic.
                throw files.Missing(ArchivePathNames.Root(name, ArchivePathNames.ManifestPrefix, spare ?? 1) + (IsContinuous ? " or a later manifest" : ""));
            }
        }

        throw TooSlow();
    }

    /// <summary>Looks for a newer manifest by trying the next sequence numbers, because over a slow link each listing is out of date when it arrives.</summary>
    private async Task<Manifest?> TryReadSuccessorAsync(long sequence, CancellationToken stop) =>
        (await ConcurrentStoreCalls.MapAsync(
            Enumerable.Range(1, SuccessorsTried), step => TryReadAsync(ArchivePathNames.ManifestPrefix, sequence + step, stop)))
            .LastOrDefault(found => found is not null);

    private async Task<Manifest?> TryReadAsync(string prefix, long sequence, CancellationToken stop)
    {
        var file = ArchivePathNames.Root(name, prefix, sequence);
        if (await files.TryReadAsync(file, stop) is not { } bytes)
        {
            return null;
        }

        return await files.Loop.OffloadAsync(() => ManifestJson.Read<Manifest>(
            files.PathOf(file), bytes,
            manifest => ManifestListTypes.IsValid(manifest) && manifest.Sequence == sequence
                && manifest.Chains.All(chain => ArchivePathNames.BackupOf(chain.Id) == name)));
    }
}
