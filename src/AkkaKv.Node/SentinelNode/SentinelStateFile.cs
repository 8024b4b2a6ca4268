using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Sentinel;

namespace AkkaKv.Node.SentinelNode;

/// <summary>sentinel.json, in which a sentinel keeps its <see cref="SentinelState"/>.</summary>
internal sealed class SentinelStateFile(IDisk disk, string directory)
{
    private readonly StateFile _file = new(disk, directory, "sentinel.json");

    /// <summary>The file.</summary>
    public string FilePath => _file.FilePath;

    /// <summary>Reads the state; null when there is none yet.</summary>
    /// <exception cref="FormatException">The file is damaged; its path is in the message.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read it.</exception>
    public SentinelState? Read()
    {
        if (_file.Read() is not { } bytes)
            return null;
        try
        {
            return SentinelStateCodec.Decode(bytes);
        }
        catch (FormatException problem)
        {
            throw new FormatException($"{FilePath}: {problem.Message}", problem);
        }
    }

    /// <summary>Replaces the state; when it returns, the new one survives a loss of power.</summary>
    /// <exception cref="IOException">It could not be written; the old one is still there.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write it.</exception>
    public void Write(SentinelState state) => _file.Write(SentinelStateCodec.Encode(state));
}
