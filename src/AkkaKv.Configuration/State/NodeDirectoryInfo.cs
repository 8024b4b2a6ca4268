using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>
/// A directory below <c>data-dir</c> with the files of one process. An unnamed process is identified by its address, which may change, so the directory records
/// the last one.
/// </summary>
/// <param name="Folder">The directory's name.</param>
/// <param name="Address">
/// The HOST-PORT address of the unnamed process that last used the directory. It is null if the directory belongs to a named process, whose name is then the
/// directory's name.
/// </param>
internal sealed partial record NodeDirectoryInfo(string Folder, string? Address)
{
    private const string FileName = "address.json";

    /// <summary>The port of <see cref="Address"/>.</summary>
    public string? Port => Address is null ? null : PortOf(Address);

    /// <summary>All directories below <paramref name="dataDir"/> that contain files of a process.</summary>
    /// <exception cref="IOException">The disk has failed, so a directory with data might be overlooked.</exception>
    public static IReadOnlyList<NodeDirectoryInfo> All(IDisk disk, string dataDir, Func<string, bool> hasFiles)
    {
        try
        {
            var directories = disk.DirectoryExists(dataDir) ? disk.ListDirectories(dataDir) : [];
            return [.. directories.Where(HasVisibleFiles).Select(directory => Of(disk, directory)).OrderBy(home => home.Folder, StringComparer.Ordinal)];
        }
        catch (UnauthorizedAccessException)
        {
            // The denial is reported when the directory is first written.
            return [];
        }

        bool HasVisibleFiles(string directory)
        {
            try
            {
                return hasFiles(directory);
            }
            catch (Exception e) when (e is UnauthorizedAccessException or DirectoryNotFoundException)
            {
                // The directory belongs to another user, as lost+found does, or its process has just moved its files.
                return false;
            }
        }
    }

    /// <summary>Returns the port of an address in the form HOST-PORT.</summary>
    public static string PortOf(string address) => address[(address.LastIndexOf('-') + 1)..];

    /// <summary>Records the address of the process that now uses a directory.</summary>
    /// <exception cref="IOException">The address file cannot be written.</exception>
    public static void RecordAddress(IDisk disk, string directory, string address)
    {
        if (Of(disk, directory).Address != address)
        {
            DurableFiles.Write(disk, Path.Combine(directory, FileName),
                JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, string> { ["format"] = "1", ["address"] = address }));
        }
    }

    /// <summary>
    /// Reads the address of the process that owns a node directory. If the directory has no address file, its name is taken as the address if it looks like
    /// one, and otherwise as the process's name.
    /// </summary>
    /// <exception cref="IOException">The address file may exist, but cannot be read.</exception>
    public static NodeDirectoryInfo Of(IDisk disk, string directory)
    {
        var folder = Path.GetFileName(directory);
        try
        {
            using var note = JsonDocument.Parse(disk.ReadAllBytes(Path.Combine(directory, FileName)));
            return new NodeDirectoryInfo(folder, note.RootElement.GetProperty("address").GetString());
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException or JsonException
            or KeyNotFoundException or InvalidOperationException)
        {
            return new NodeDirectoryInfo(folder, IsAddress(folder) ? folder : null);
        }
    }

    private static bool IsAddress(string folder) =>
        HostAndPort().Match(folder) is { Success: true } match
        && (match.Groups[1].Value == "localhost" || IPAddress.TryParse(match.Groups[1].Value.Replace('_', ':'), out _));

    [GeneratedRegex(@"^(.+)-\d{1,5}$")]
    private static partial Regex HostAndPort();
}
