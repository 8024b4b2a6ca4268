using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AkkaKv.Platform;

namespace AkkaKv.Settings;

/// <summary>One setting saved by CONFIG REWRITE.</summary>
/// <param name="Path">The setting's full path.</param>
/// <param name="Text">The setting's saved value; null if CONFIG REWRITE recorded that the configured value was removed.</param>
/// <param name="InsteadOf">
/// A fingerprint (<see cref="ConfigRewriteFile.FingerprintOf"/>) of the value that the configuration had for this setting when CONFIG REWRITE ran.
/// </param>
public sealed record ConfigRewriteEntry(string Path, string? Text, string InsteadOf);

/// <summary>
/// The settings saved by CONFIG REWRITE, in a file in the node's own directory, because the configuration itself is never written. At a start each overrides
/// the configuration, unless the operator has changed the configured value since.
/// </summary>
public sealed class ConfigRewriteFile(IDisk disk, string directory)
{
    private readonly StateFile _file = new(disk, directory, "settings.json");

    /// <summary>The path of the file with the settings saved by CONFIG REWRITE.</summary>
    public string FilePath => _file.FilePath;

    /// <summary>Hashes a setting's configured value, so that it can be compared later without being stored. The value may be a password.</summary>
    public static string FingerprintOf(string? declared) =>
        declared is null ? "" : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(declared)).AsSpan(0, 8));

    /// <summary>Reads the saved settings; empty if there is no file.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the file of saved settings.</exception>
    public IReadOnlyList<ConfigRewriteEntry> Read()
    {
        if (_file.Read() is not { } bytes)
        {
            return [];
        }

        try
        {
            using var document = JsonDocument.Parse(bytes);
            return
            [
                .. document.RootElement.EnumerateObject().Select(setting => FormerSettingPaths.Resolve(new ConfigRewriteEntry(
                    setting.Name, setting.Value.GetProperty("value").GetString(), setting.Value.GetProperty("instead-of").GetString() ?? ""))),
            ];
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw new FormatException("is damaged: remove it to start without the settings that CONFIG REWRITE has saved", problem);
        }
    }

    /// <summary>Durably replaces the file of settings saved by CONFIG REWRITE. Writes nothing if the content is unchanged.</summary>
    /// <exception cref="IOException">The file of saved settings could not be written; the old file is still there.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write the file of saved settings.</exception>
    public void Write(IReadOnlyList<ConfigRewriteEntry> settings)
    {
        var bytes = Encode(settings);
        if (settings.Count == 0 ? !_file.Exists : _file.Read() is { } stored && stored.AsSpan().SequenceEqual(bytes))
        {
            return;
        }

        _file.Write(bytes);
    }

    private static byte[] Encode(IReadOnlyList<ConfigRewriteEntry> settings)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            foreach (var setting in settings)
            {
                json.WriteStartObject(setting.Path);
                json.WriteString("value", setting.Text);
                json.WriteString("instead-of", setting.InsteadOf);
                json.WriteEndObject();
            }
            json.WriteEndObject();
        }
        return stream.ToArray();
    }
}
