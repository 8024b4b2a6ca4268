using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Archives.Format;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes the manifest of a backup archive, with a correct checksum. It is refused, or names only files in the archive and survives a round trip.
/// </summary>
internal sealed class ArchiveManifestFuzzTarget : IFuzzTarget
{
    public const string TargetName = "archive";

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["null", "[]", "{}", "\"\"", "-1", "1e9", "9223372036854775807", "../", "/", "\\\\", "\\n", "\\ud800", "_", "16384", "\"pages\":[],", "\"rows\":[[]],"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        string id = ArchivePathNames.ChainId(ArchivePathNames.Follower, ArchivePathNames.Serial(1, random.Next()), "0123abcd");
        var file = new ArchiveFileEntry($"{ArchivePathNames.Serial(1, 2)}.resp", random.Next(1, 100), "00");
        ManifestPageLink[] pages = random.Next(2) == 0 ? [] : [new ManifestPageLink(file, 0, 1, 2)];
        var chain = new ManifestChainEntry(id, "shard", 0, file, new ReplicationStreamPosition("id", file.Bytes, 0), new(pages, [new LogSegment(0, file)]),
            new([], [new FlushOrSwapEvent("FLUSHDB", 0, 1, "", [0])]));
        RestorePoint[] points =
            [.. Enumerable.Range(0, random.Next(4)).Select(i => new RestorePoint(i, [new ShardRestorePosition(id, i, SlotSet.All)], i > 0, [$"user {i / 2}"]))];
        var manifest = new Manifest(
            1, 1, "0123abcd", "", new(pages, points), new([], [new RestorableTimeRange(0, 1, 1)]), [chain], new([], random.Next(2) == 0 ? [] : [chain]));
        return Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(ManifestJson.Write(manifest)).Split(',', 2)[1]);
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        Manifest manifest;
        try
        {
            manifest = Read(ManifestJson.AddChecksum(input));
        }
        catch (BackupException)
        {
            return;
        }
        foreach (ManifestChainEntry chain in manifest.Chains.Concat(manifest.EndedChains.Items))
        {
            ArchiveFileEntry[] files = [chain.Base, .. chain.Log.Items.Select(segment => segment.File), .. chain.Log.Pages.Select(page => page.File)];
            if (files.Any(
                file => $"{ArchivePathNames.FolderOf(chain.Id)}/{file.Name}".Split('/', '\\') is not [not ("" or ".."), "chains", not "..", not ".."]))
            {
                throw new FuzzFindingException($"a file of {chain.Id} lies outside of its folder");
            }
        }
        byte[] written = ManifestJson.Write(manifest);
        if (!written.AsSpan().SequenceEqual(ManifestJson.Write(Read(written))))
        {
            throw new FuzzFindingException("the manifest changes when it is written and read");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private static Manifest Read(byte[] bytes) => ManifestJson.Read<Manifest>("manifest", bytes, ManifestListTypes.IsValid);
}
