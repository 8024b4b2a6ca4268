using SharpFuzz;

namespace AkkaKv.Proof.Fuzz.Coverage;

/// <summary>
/// A copy of this program that is instrumented to record branch coverage. Only the parsing code is instrumented, so the rest runs at full speed.
/// </summary>
internal sealed class CoverageInstrumentedBuild : IDisposable
{
    private static readonly string[] Instrumented =
        ["AkkaKv.Protocol", "AkkaKv.Persistence", "AkkaKv.Replication", "AkkaKv.Sentinel", "AkkaKv.Engine", "AkkaKv.Commands", "AkkaKv.Scripting",
            "AkkaKv.Network", "AkkaKv.Hocon", "AkkaKv.Node", "AkkaKv.Actors", "AkkaKv.Backup", "AkkaKv.Search", "AkkaKv.Client", "AkkaKv.Cluster",
            "AkkaKv.DataNode", "AkkaKv.Router", "AkkaKv.Definitions"];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("akkakv-fuzz-");

    public CoverageInstrumentedBuild()
    {
        foreach (var file in Directory.EnumerateFiles(AppContext.BaseDirectory, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(_directory.FullName, Path.GetRelativePath(AppContext.BaseDirectory, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
        foreach (var name in Instrumented)
        {
            Fuzzer.Instrument(Path.Combine(_directory.FullName, $"{name}.dll"), _ => true, Options.Value);
        }

        Fuzzer.Instrument(Path.Combine(_directory.FullName, "akkakv.dll"), type => type.Contains("Server.Http.", StringComparison.Ordinal), Options.Value);
        Fuzzer.Instrument(Path.Combine(_directory.FullName, "AkkaKv.Keyspace.dll"), type => type.Contains("AkkaKv.Keyspace.Values.", StringComparison.Ordinal),
            Options.Value);
        Fuzzer.Instrument(Path.Combine(_directory.FullName, "AkkaKv.Modules.dll"), type => !type.Contains("AkkaKv.Modules.Vectors.", StringComparison.Ordinal),
            Options.Value);
    }

    /// <summary>Maps the path of one of this program's files to its path in the copy that is instrumented for coverage.</summary>
    public string PathOf(string file) => Path.Combine(_directory.FullName, Path.GetFileName(file));

    /// <inheritdoc/>
    public void Dispose() => _directory.Delete(recursive: true);
}
