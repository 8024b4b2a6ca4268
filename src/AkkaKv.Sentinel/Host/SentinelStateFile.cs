using AkkaKv.Platform;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel.Host;

/// <summary>sentinel.json, in which a sentinel keeps its <see cref="SentinelState"/>.</summary>
internal sealed class SentinelStateFile(IDisk disk, string directory)
{
    private const string RemoveRemedy = "remove it while the other sentinels run, and this one starts like a sentinel that has lost its disk";

    private readonly StateFile _file = new(disk, directory, "sentinel.json");

    /// <summary>The path of sentinel.json.</summary>
    public string FilePath => _file.FilePath;

    /// <summary>Reads the sentinel's state from sentinel.json; null if the file does not exist yet.</summary>
    /// <param name="remedy">What the error for a damaged file tells the operator to do.</param>
    /// <exception cref="FormatException">The file sentinel.json is damaged; its path is in the message.</exception>
    /// <exception cref="IOException">The file sentinel.json cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to read sentinel.json is denied.</exception>
    public SentinelState? Read(string remedy = RemoveRemedy)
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
            throw new FormatException(
                SentinelStateCodec.HasOtherFormat(bytes) ? $"{FilePath}: {problem.Message}" : $"{FilePath} is damaged: {remedy}", problem);
        }
    }

    /// <summary>Replaces the sentinel's state in sentinel.json. After this method returns, the new state survives a power loss.</summary>
    /// <exception cref="IOException">Writing sentinel.json failed; the old state is still there.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to write sentinel.json is denied.</exception>
    public void Write(SentinelState state) => _file.Write(SentinelStateCodec.Encode(state));
}
