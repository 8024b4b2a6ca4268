using System.Text;
using AkkaKv.Platform;

namespace AkkaKv.Persistence.Aof;

/// <summary>
/// A directory with hard links to the append-only files of the time of a flush. Its file <c>flush</c> has the <see cref="FlushMark"/> at which they are to
/// be cut off, and then their names in the order of loading. The last file may go on beyond the mark, because the node still appends to it.
/// </summary>
/// <remarks>The methods block, and throw what the disk throws.</remarks>
/// <param name="disk">The disk that holds the directory.</param>
/// <param name="path">The directory's path.</param>
public sealed class FlushedAofDirectory(IDisk disk, string path)
{
    /// <summary>The name of the file that lists the others.</summary>
    public const string ListName = "flush";

    private const int ListBytesMax = 1024 * 1024;

    /// <summary>Whether the path is that of such a directory.</summary>
    public bool Exists => disk.DirectoryExists(path) && disk.FileExists(Path.Combine(path, ListName));

    /// <summary>Reads the mark and the paths of the files; null if the list is missing or damaged.</summary>
    public (FlushMark Mark, string[] Files)? Read()
    {
        var listPath = Path.Combine(path, ListName);
        if (disk.GetStatus(listPath) is not { Length: <= ListBytesMax })
        {
            return null;
        }

        var list = disk.ReadAllBytes(listPath);
        string[] names = [.. Encoding.UTF8.GetString(list).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Skip(1)];
        return FlushMark.Read(list) is { } mark && names.Length > 0 && Array.TrueForAll(names, name => Path.GetFileName(name) == name && !name.Contains('\0'))
            ? (mark, Array.ConvertAll(names, name => Path.Combine(path, name)))
            : null;
    }

    /// <summary>Replaces the directory. The new one is complete and durable, under its name with <c>.new</c>, before the old one is deleted.</summary>
    /// <param name="mark">The mark of the flush.</param>
    /// <param name="files">The paths of the files, in the order of loading.</param>
    public void Replace(FlushMark mark, IReadOnlyList<string> files)
    {
        var temporary = path + ".new";
        Delete(temporary);
        DurableFiles.CreateDirectory(disk, temporary);
        foreach (var file in files)
        {
            if (!disk.TryLink(disk.ResolveLinks(file), Path.Combine(temporary, Path.GetFileName(file))))
            {
                Delete(temporary);
                throw new IOException("the file system has refused a hard link");
            }
        }

        var names = Encoding.UTF8.GetBytes(string.Concat(files.Select(file => Path.GetFileName(file) + "\r\n")));
        DurableFiles.Write(disk, Path.Combine(temporary, ListName), [.. mark.ToLine(), .. names]);
        Delete(path);
        disk.MoveDirectory(temporary, path);
        disk.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    private void Delete(string directory)
    {
        if (disk.DirectoryExists(directory))
        {
            disk.DeleteDirectory(directory, recursive: true);
        }
    }
}
