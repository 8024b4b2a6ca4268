using AkkaKv.Backup.Archives.Format;

namespace AkkaKv.Backup.Archives.Writing;

/// <summary>
/// Names and writes the archive files of one backup run. It also makes updated copies of the manifest's lists (<see cref="ManifestPagedList{T}"/>), whose older
/// items are stored in separate files.
/// </summary>
internal sealed class ManifestPageWriter(ArchiveFiles files, int run, CancellationToken stop)
{
    private const int LinksPerPage = 16;

    /// <summary>
    /// The minimum number of items that a list in the backup manifest keeps inline. These are its newest items, which can still be replaced; older ones move to
    /// separate page files.
    /// </summary>
    private const int KeptItems = 2;

    /// <summary>
    /// A page also ends when large items have added this much to it. Until then they are in the manifest, which every commit writes again, and readers refuse a
    /// file above <see cref="ManifestJson.BytesMax"/>.
    /// </summary>
    private const long ExtraPageBytesMax = 256 * 1024;

    private long _lastNumber;

    public ManifestPageReader Reader { get; } = new(files);

    public string NextSerial() => ArchivePathNames.Serial(run, ++_lastNumber);

    public async Task<ArchiveFileEntry> WriteFileAsync(string folder, string extension, ReadOnlyMemory<byte> bytes)
    {
        var name = NextSerial() + extension;
        var sha256 = await files.Loop.OffloadAsync(() => ManifestJson.Hash(bytes.Span));
        return await files.TryCreateAsync($"{folder}/{name}", bytes, stop)
            ? new ArchiveFileEntry(name, bytes.Length, sha256)
            : throw new BackupException(
                BackupFailureKind.InUse, $"Another process has written {files.PathOf($"{folder}/{name}")}. Run only one follower for each archive.");
    }

    /// <summary>
    /// Builds a backup manifest's list from its existing page files and the newer items, and moves the items that do not fit in the manifest into new page
    /// files.
    /// </summary>
    public async Task<ManifestPagedList<T>> BuildAsync<T>(string folder, ManifestListPagingRules<T> kind, ManifestPageLink[] pages, T[] items)
    {
        var fullPages = FillPages(kind, items);
        foreach (var link in await ConcurrentStoreCalls.MapAsync(fullPages, page => WritePageAsync(folder, kind, new ManifestPagedList<T>([], page))))
        {
            pages = [.. pages, link];
            while (pages.Length >= LinksPerPage && pages[^LinksPerPage].Level == pages[^1].Level)
            {
                pages = [.. pages[..^LinksPerPage], await WritePageAsync(folder, kind, new ManifestPagedList<T>(pages[^LinksPerPage..], []))];
            }
        }

        return new ManifestPagedList<T>(pages, items[fullPages.Sum(page => page.Length)..]);
    }

    /// <summary>Moves all items of a finished list out of the backup manifest into page files, so that the manifest keeps only one reference to them.</summary>
    public async Task<ManifestPagedList<T>> CloseAsync<T>(string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list) =>
        list.Pages.Length + list.Items.Length <= KeptItems ? list : new ManifestPagedList<T>([await WritePageAsync(folder, kind, list)], []);

    /// <summary>
    /// Removes items from the front of a list in the backup manifest while <paramref name="drops"/> returns true. Older items are stored in separate files; a
    /// file whose items' sort keys are all below <paramref name="unreadBelow"/> is dropped without being read.
    /// </summary>
    public async Task<ManifestPagedList<T>> DropAsync<T>(
        string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list, Func<T, bool> drops, long unreadBelow, UnusedArchiveFiles unused)
    {
        foreach (var (i, link) in list.Pages.Index())
        {
            var rest = new ManifestPagedList<T>([], []);
            if (link.Level > 0 || link.Max >= unreadBelow)
            {
                var page = await Reader.ReadAsync(folder, kind, link, stop);
                rest = await DropAsync(folder, kind, page, drops, unreadBelow, unused);
                if (rest == page)
                {
                    return i == 0 ? list : list with { Pages = list.Pages[i..] };
                }
            }

            unused.Files.Add($"{folder}/{link.File.Name}");
            if (rest is not { Pages: [], Items: [] })
            {
                return list with { Pages = [await WritePageAsync(folder, kind, rest), .. list.Pages[(i + 1)..]] };
            }
        }

        T[] items = [.. list.Items.SkipWhile(drops)];
        return list.Pages.Length == 0 && items.Length == list.Items.Length ? list : new ManifestPagedList<T>([], items);
    }

    /// <summary>Replaces the items of a list, and rewrites the pages that change. Pages whose keys are all below <paramref name="unreadBelow"/> stay.</summary>
    public async Task<ManifestPagedList<T>> MapAsync<T>(
        string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> list, Func<T, ValueTask<T>> map, long unreadBelow, UnusedArchiveFiles unused)
    {
        var (links, items) = (list.Pages.ToArray(), list.Items.ToArray());
        foreach (var (i, link) in list.Pages.Index().Where(page => page.Item.Max >= unreadBelow))
        {
            var page = await Reader.ReadAsync(folder, kind, link, stop);
            if (await MapAsync(folder, kind, page, map, unreadBelow, unused) is var mapped && mapped != page)
            {
                links[i] = await WritePageAsync(folder, kind, mapped);
                unused.Files.Add($"{folder}/{link.File.Name}");
            }
        }

        for (var i = 0; i < items.Length; i++)
        {
            items[i] = await map(items[i]);
        }

        return Enumerable.SequenceEqual(links, list.Pages) && Enumerable.SequenceEqual(items, list.Items) ? list : new ManifestPagedList<T>(links, items);
    }

    /// <summary>Divides the oldest items into full pages, and leaves out the rest.</summary>
    private static List<T[]> FillPages<T>(ManifestListPagingRules<T> kind, T[] items)
    {
        var fullPages = new List<T[]>();
        var (start, extraBytes) = (0, 0L);
        for (var i = 0; i < items.Length - KeptItems; i++)
        {
            extraBytes += i == start ? 0 : kind.CountExtraBytes(items[i - 1], items[i]);
            if (i + 1 - start == kind.PageItems || extraBytes >= ExtraPageBytesMax)
            {
                fullPages.Add(items[start..(i + 1)]);
                (start, extraBytes) = (i + 1, 0);
            }
        }

        return fullPages;
    }

    private async Task<ManifestPageLink> WritePageAsync<T>(string folder, ManifestListPagingRules<T> kind, ManifestPagedList<T> page)
    {
        var keys = page.Pages.Select(link => (link.Min, link.Max)).Concat(page.Items.Select(kind.Keys)).ToList();
        var file = await WriteFileAsync(folder, ".json", await files.Loop.OffloadAsync(() => ManifestJson.Write(page)));
        return new ManifestPageLink(file, page.Pages.Max(link => (int?)link.Level + 1) ?? 0, keys.Min(key => key.Min), keys.Max(key => key.Max));
    }
}
