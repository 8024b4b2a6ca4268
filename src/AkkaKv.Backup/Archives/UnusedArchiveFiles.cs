using AkkaKv.Backup.Archives.Format;
using AkkaKv.Backup.Stores;

namespace AkkaKv.Backup.Archives;

/// <summary>The files and folders of a backup that its manifest no longer refers to, or never did.</summary>
internal sealed class UnusedArchiveFiles
{
    public List<string> Files { get; } = [];

    public List<string> Folders { get; } = [];

    /// <summary>
    /// Finds the unused files and folders that backup runs numbered up to <paramref name="lastRun"/> have left behind. Files whose names do not follow the
    /// archive format are ignored.
    /// </summary>
    public static async Task<UnusedArchiveFiles> FindAsync(ArchiveFiles files, string backup, Manifest manifest, int lastRun, CancellationToken stop)
    {
        var (found, pages, index) = (new UnusedArchiveFiles(), new ManifestPageReader(files), ArchivePathNames.Index(backup));
        var used = new HashSet<string>();
        await pages.CollectNamesAsync(index, ManifestListTypes.Points, manifest.Points, used, stop);
        await pages.CollectNamesAsync(index, ManifestListTypes.Periods, manifest.Periods, used, stop);
        await pages.CollectNamesAsync(index, ManifestListTypes.Chains, manifest.EndedChains, used, stop);
        found.Files.AddRange(Unused(index, (await files.ListAsync(index, stop)).Files));

        used = [.. (await pages.ReadChainsAsync(backup, manifest, stop)).Select(chain => Path.GetFileName(ArchivePathNames.FolderOf(chain.Id)))];
        found.Folders.AddRange(Unused(ArchivePathNames.Chains(backup), (await files.ListAsync(ArchivePathNames.Chains(backup), stop)).Folders));

        // Look for unused files only in the newest backup chains. An interrupted backup run cannot have been writing to an older chain, and listing all chains
        // could take hours.
        foreach (var chain in manifest.Chains.Concat(manifest.EndedChains.Items))
        {
            var folder = ArchivePathNames.FolderOf(chain.Id);
            used = [];
            await foreach (var segment in pages.WalkAsync(folder, ManifestListTypes.Segments, chain.Log, stop))
            {
                used.Add(segment.File.Name);
            }

            await pages.CollectNamesAsync(folder, ManifestListTypes.Segments, chain.Log, used, stop);
            await pages.CollectNamesAsync(folder, ManifestListTypes.Events, chain.Events, used, stop);
            found.Files.AddRange(Unused(folder, (await files.ListAsync(folder, stop)).Files));
        }

        return found;

        IEnumerable<string> Unused(string folder, IEnumerable<string> names) =>
            names.Where(name => !used.Contains(name) && ArchivePathNames.RunOf(name) <= lastRun).Select(name => $"{folder}/{name}");
    }

    /// <summary>Lists the files in a backup's folder that the current manifest has made obsolete.</summary>
    public static IEnumerable<string> ListObsolete(string backup, FolderEntries entries, long sequence, long? spare) => entries.Files
        .Where(file => ArchivePathNames.SequenceOf(file, ArchivePathNames.ManifestPrefix) < sequence
            || ArchivePathNames.SequenceOf(file, ArchivePathNames.FallbackManifestPrefix) < spare
            || file == ArchivePathNames.Unfinished || file.EndsWith(DirectoryArchiveStore.TemporarySuffix, StringComparison.Ordinal))
        .Select(file => $"{backup}/{file}");
}
