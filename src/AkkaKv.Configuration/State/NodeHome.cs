using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>
/// A directory below <c>data-dir</c> with the files of one process. A process that has no name is known by its address, and that may change: the directory remembers the last one.
/// </summary>
/// <param name="Folder">Its name.</param>
/// <param name="Address">HOST-PORT of the unnamed process that used it last; null: it belongs to the process of its name.</param>
internal sealed partial record NodeHome(string Folder, string? Address)
{
    private const string FileName = "address.json";

    /// <summary>The port of <see cref="Address"/>.</summary>
    public string? Port => Address is null ? null : PortOf(Address);

    /// <summary>All directories below <paramref name="dataDir"/> that hold something of a process.</summary>
    public static IReadOnlyList<NodeHome> All(IDisk disk, string dataDir, Func<string, bool> hasFiles)
    {
        try
        {
            return [.. disk.ListDirectories(dataDir).Where(hasFiles).Select(directory => Of(disk, directory)).OrderBy(home => home.Folder, StringComparer.Ordinal)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // There is none yet; what else is wrong with it is said when it is to be written.
            return [];
        }
    }

    /// <summary>The port at the end of an address.</summary>
    public static string PortOf(string address) => address[(address.LastIndexOf('-') + 1)..];

    /// <summary>Notes who uses a directory now.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public static void Note(IDisk disk, string directory, string address)
    {
        if (Of(disk, directory).Address != address)
            DurableFiles.Write(disk, Path.Combine(directory, FileName), JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, string> { ["format"] = "1", ["address"] = address }));
    }

    /// <summary>Reads whose a directory is. One without a note was made for the process of its name: an address, if it looks like one.</summary>
    public static NodeHome Of(IDisk disk, string directory)
    {
        var folder = Path.GetFileName(directory);
        try
        {
            using var note = JsonDocument.Parse(disk.ReadAllBytes(Path.Combine(directory, FileName)));
            return new NodeHome(folder, note.RootElement.GetProperty("address").GetString());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return new NodeHome(folder, IsAddress(folder) ? folder : null);
        }
    }

    private static bool IsAddress(string folder) =>
        HostAndPort().Match(folder) is { Success: true } match
        && (match.Groups[1].Value == "localhost" || IPAddress.TryParse(match.Groups[1].Value.Replace('_', ':'), out _));

    [GeneratedRegex(@"^(.+)-\d{1,5}$")]
    private static partial Regex HostAndPort();
}
