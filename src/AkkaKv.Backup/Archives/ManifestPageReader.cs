using System.Buffers;
using System.Runtime.CompilerServices;
using AkkaKv.Backup.Archives.Format;

namespace AkkaKv.Backup.Archives;

/// <summary>
/// Reads the lists of a backup manifest (<see cref="ManifestPagedList{T}"/>), whose older items are stored in separate files called pages. It caches the most
/// recently read pages.
/// </summary>
/// <param name="files">Access to the archive's files.</param>
/// <param name="damaged">
/// An optional callback for each damaged page (a file with older manifest entries). If it is set, a damaged page is treated as empty.
/// </param>
internal sealed class ManifestPageReader(ArchiveFiles files, Action<BackupException>? damaged = null)
{
    private const int CachedPages = 32;

    private readonly OrderedDictionary<ArchiveFileEntry, object> _cache = [];

    public IAsyncEnumerable<T> WalkAsync<T>(string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list, CancellationToken stop) =>
        WalkAsync(folder, kind, list, long.MinValue, long.MaxValue, stop);

    /// <summary>
    /// Enumerates, in order, the items of a backup manifest's list whose keys overlap the range from <paramref name="min"/> to <paramref name="max"/>.
    /// </summary>
    public async IAsyncEnumerable<T> WalkAsync<T>(
        string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list, long min, long max, [EnumeratorCancellation] CancellationToken stop)
    {
        foreach (var link in list.Pages.Where(link => link.Max >= min && link.Min <= max))
        {
            await foreach (var item in WalkAsync(folder, kind, await ReadAsync(folder, kind, link, stop), min, max, stop))
            {
                yield return item;
            }
        }

        foreach (var item in list.Items.Where(item => kind.Keys(item) is var keys && keys.Max >= min && keys.Min <= max))
        {
            yield return item;
        }
    }

    /// <summary>Finds the first item of a backup manifest's list whose keys overlap the range from <paramref name="min"/> to <paramref name="max"/>.</summary>
    public async Task<T?> FindFirstAsync<T>(
        string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list, long min, long max, CancellationToken stop)
    {
        await foreach (var item in WalkAsync(folder, kind, list, min, max, stop))
        {
            return item;
        }

        return default;
    }

    /// <summary>Finds the last item of a backup manifest's list whose key is at most <paramref name="max"/>.</summary>
    public async Task<T?> FindLastAsync<T>(string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list, long max, CancellationToken stop)
        where T : class =>
        list.Items.LastOrDefault(item => kind.Keys(item).Min <= max)
        ?? (list.Pages.LastOrDefault(link => link.Min <= max) is { } last
            ? await FindLastAsync(folder, kind, await ReadAsync(folder, kind, last, stop), max, stop)
            : null);

    public async Task<List<T>> ReadAllAsync<T>(string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list, CancellationToken stop)
    {
        var items = new List<T>();
        foreach (var page in await ConcurrentStoreCalls.MapAsync(list.Pages, link => ReadAsync(folder, kind, link, stop)))
        {
            items.AddRange(await ReadAllAsync(folder, kind, page, stop));
        }

        items.AddRange(list.Items);
        return items;
    }

    public async Task<List<ManifestChainEntry>> ReadChainsAsync(string backup, Manifest manifest, CancellationToken stop) =>
        [.. await ReadAllAsync(ArchivePathNames.Index(backup), ManifestListTypes.Chains, manifest.EndedChains, stop), .. manifest.Chains];

    /// <summary>
    /// Collects the names of all files (pages) that store a list of a backup manifest. The pages form a tree, and only the inner pages are read, because they
    /// name the leaves.
    /// </summary>
    public async Task CollectNamesAsync<T>(
        string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list, HashSet<string> names, CancellationToken stop)
    {
        names.UnionWith(list.Pages.Select(link => link.File.Name));
        foreach (var page in await ConcurrentStoreCalls.MapAsync(list.Pages.Where(link => link.Level > 0), link => ReadAsync(folder, kind, link, stop)))
        {
            await CollectNamesAsync(folder, kind, page, names, stop);
        }
    }

    public async Task<ManifestPagedList<T>> ReadAsync<T>(string folder, ManifestListPagingRules<T> kind, ManifestPageLink link, CancellationToken stop)
    {
        if (_cache.TryGetValue(link.File, out var cached) && cached is ManifestPagedList<T> known)
        {
            return known;
        }

        try
        {
            var bytes = await files.ReadAsync(folder, link.File, stop);
            var page = await files.Loop.OffloadAsync(() => ManifestJson.Read<ManifestPagedList<T>>(
                files.PathOf($"{folder}/{link.File.Name}"), bytes, list => kind.IsValid(list) && list.Pages.All(child => child.Level < link.Level)));
            ArrayPool<byte>.Shared.Return(bytes.Array!);
            if (_cache.Count == CachedPages)
            {
                _cache.RemoveAt(0);
            }

            _cache[link.File] = page;
            return page;
        }
        catch (BackupException e) when (e.Failure == BackupFailureKind.Damaged && damaged is not null)
        {
            damaged(e);
            return new ManifestPagedList<T>([], []);
        }
    }
}
