using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Sentinel;

namespace AkkaKv.Node.SentinelNode;

/// <summary>sentinel.json, in which a sentinel keeps its <see cref="SentinelState"/>.</summary>
internal sealed class SentinelStateFile(IDisk disk, string directory)
{
    private readonly StateFile _file = new(disk, directory, "sentinel.json");

    /// <summary>The file's path.</summary>
    public string FilePath => _file.FilePath;

    /// <summary>Reads the state; null when there is none yet.</summary>
    /// <exception cref="FormatException">The file is damaged; its path is in the message.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public SentinelState? Read()
    {
        if (_file.Read() is not { } bytes)
        {
            return null;
        }

        try
        {
            return SentinelStateCodec.Decode(bytes);
        }
        catch (FormatException problem)
        {
            throw new FormatException($"{FilePath}: {problem.Message}", problem);
        }
    }

    /// <summary>Replaces the state. After it returns, the new state survives a power loss.</summary>
    /// <exception cref="IOException">The write failed; the old state is still there.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public void Write(SentinelState state) => _file.Write(SentinelStateCodec.Encode(state));
}
