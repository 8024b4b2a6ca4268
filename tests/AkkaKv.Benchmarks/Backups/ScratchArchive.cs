namespace AkkaKv.Benchmarks.Backups;

/// <summary>A temporary directory for an archive.</summary>
internal sealed class ScratchArchive : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("akkakv-bench-").FullName;

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
