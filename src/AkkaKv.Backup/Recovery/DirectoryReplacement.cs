using System.Globalization;
using AkkaKv.Platform;

namespace AkkaKv.Backup.Recovery;

/// <summary>
/// Replaces some entries of a directory with ones that were prepared in a folder of it, and keeps the old ones in another. The directory itself may be a mount
/// point, and so cannot be renamed. The methods block, and throw what the disk throws.
/// </summary>
/// <remarks>
/// Until <see cref="Commit"/> nothing is changed. After it, the names of the two folders say which step is due, so <see cref="Finish"/> can be repeated after a
/// crash. The marker leaves first and arrives last, so a directory that has it never has a mixture of old and new entries.
/// </remarks>
/// <param name="disk">The disk.</param>
/// <param name="directory">The directory.</param>
/// <param name="marker">The name of the file that shows that the directory is complete.</param>
/// <param name="isReplaced">Whether an old entry with this name leaves the directory. It is true for the marker and for every new entry.</param>
internal sealed class DirectoryReplacement(IDisk disk, string directory, string marker, Func<string, bool> isReplaced)
{
    private const string KeptName = "before-recovery";

    /// <summary>The folder in which the caller prepares the new entries.</summary>
    public string Draft => In("recovery.draft");

    /// <summary>Whether the new entries are complete, but are not all in place yet.</summary>
    public bool IsUnfinished => disk.DirectoryExists(Committed) || disk.DirectoryExists(Arriving);

    private string Committed => In("recovery.ready");

    private string Arriving => In("recovery.arriving");

    private string Leaving => In("recovery.leaving");

    /// <summary>Removes the draft of an earlier attempt.</summary>
    public void Discard()
    {
        if (disk.DirectoryExists(Draft))
        {
            disk.DeleteDirectory(Draft, recursive: true);
        }
    }

    /// <summary>Decides that the draft replaces the old entries.</summary>
    public void Commit() => Rename(Draft, Committed);

    /// <summary>Does the remaining steps. Returns the folder with the old entries; null if there were none, or an earlier run has named it.</summary>
    public string? Finish()
    {
        if (disk.DirectoryExists(Committed))
        {
            DurableFiles.CreateDirectory(disk, Leaving);
            MoveAll(NamesIn(directory).Where(isReplaced).OrderBy(name => name != marker), directory, Leaving);
            Rename(Committed, Arriving);
        }

        var kept = KeepOldEntries();

        // What is still in the directory was only lent to the draft.
        MoveAll(NamesIn(Arriving).Except(NamesIn(directory)).OrderBy(name => name == marker), Arriving, directory);
        disk.DeleteDirectory(Arriving, recursive: true);
        disk.SyncDirectory(directory);
        return kept;
    }

    private string? KeepOldEntries()
    {
        if (!disk.DirectoryExists(Leaving))
        {
            return null;
        }

        if (NamesIn(Leaving).Count == 0)
        {
            disk.DeleteDirectory(Leaving);
            return null;
        }

        var kept = In(KeptName);
        for (var number = 1; disk.Exists(kept); number++)
        {
            kept = In(string.Create(CultureInfo.InvariantCulture, $"{KeptName}.{number}"));
        }

        Rename(Leaving, kept);
        return kept;
    }

    private void MoveAll(IEnumerable<string> names, string from, string to)
    {
        foreach (var name in names)
        {
            disk.MoveDirectory(Path.Combine(from, name), Path.Combine(to, name));
            disk.SyncDirectory(to);
            disk.SyncDirectory(from);
        }
    }

    private void Rename(string from, string to)
    {
        disk.MoveDirectory(from, to);
        disk.SyncDirectory(directory);
    }

    private List<string> NamesIn(string folder) =>
        [.. disk.ListFiles(folder).Concat(disk.ListDirectories(folder)).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    private string In(string name) => Path.Combine(directory, name);
}
