using AkkaKv.Persistence.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>Tests the files and the manifest of an append-only file, on a disk where replacing the manifest fails.</summary>
public sealed class AofDirectoryTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkakv-aof-");
    private readonly Queue<FileRenameFailurePoint> _faults = new();
    private readonly AofDirectory _directory;

    public AofDirectoryTests()
    {
        _directory = Open();
        Write(AofRewriteKind.BaseOnly);
        _directory.Continue().Dispose();
    }

    public enum FileRenameFailurePoint
    {
        None,
        BeforeRename,
        AfterRename,
    }

    private string[] Files => [.. Directory.GetFiles(_directory.DirectoryPath).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    private IEnumerable<string> Named =>
        _directory.Manifest.FilesToLoad.Select(file => file.Name).Append("appendonly.aof.manifest").Order(StringComparer.Ordinal);

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(FileRenameFailurePoint.BeforeRename)]
    [InlineData(FileRenameFailurePoint.AfterRename)]
    public void An_increment_that_fails_with_a_disk_error_is_not_in_the_manifest(FileRenameFailurePoint fault)
    {
        var before = _directory.Manifest;
        _faults.Enqueue(fault);
        Assert.Throws<IOException>(() => _directory.BeginIncrement(before.Increments[^1]));
        AssertInFsync(before);
        _directory.BeginIncrement(before.Increments[^1]).Dispose();
        Assert.Equal(2, Restarted().Increments.Count);
    }

    [Theory]
    [InlineData(AofRewriteKind.Continued, FileRenameFailurePoint.BeforeRename)]
    [InlineData(AofRewriteKind.Continued, FileRenameFailurePoint.AfterRename)]
    [InlineData(AofRewriteKind.BaseOnly, FileRenameFailurePoint.AfterRename)]
    [InlineData(AofRewriteKind.Fresh, FileRenameFailurePoint.BeforeRename)]
    [InlineData(AofRewriteKind.Fresh, FileRenameFailurePoint.AfterRename)]
    public void A_base_that_fails_with_a_disk_error_leaves_the_old_files_and_the_next_one_succeeds(object kind, FileRenameFailurePoint fault)
    {
        var before = _directory.Manifest;
        if (kind is AofRewriteKind.Fresh)
        {
            _faults.Enqueue(FileRenameFailurePoint.None);
        }

        _faults.Enqueue(fault);
        Assert.Throws<IOException>(() => Write((AofRewriteKind)kind));
        AssertInFsync(before);
        Write((AofRewriteKind)kind);
        Assert.Equal(2, Restarted().Base!.Sequence);
        Assert.Equal(Named, Files);
    }

    [Theory]
    [InlineData(AofRewriteKind.Continued)]
    [InlineData(AofRewriteKind.Fresh)]
    public void If_the_manifest_rollback_also_fails_both_versions_are_loadable_and_the_next_base_cleans_up(object kind)
    {
        if (kind is AofRewriteKind.Fresh)
        {
            _faults.Enqueue(FileRenameFailurePoint.None);
        }

        _faults.Enqueue(FileRenameFailurePoint.AfterRename);
        _faults.Enqueue(FileRenameFailurePoint.BeforeRename);
        Assert.Throws<IOException>(() => Write((AofRewriteKind)kind));
        Assert.Equal(1, _directory.Manifest.Base!.Sequence);
        Assert.All(_directory.Manifest.FilesToLoad, file => Assert.Contains(file.Name, Files));
        Assert.Equal(2, Restarted().Base!.Sequence);
        Write((AofRewriteKind)kind);
        Assert.Equal(3, Restarted().Base!.Sequence);
        Assert.Equal(Named, Files);
    }

    [Fact]
    public void An_old_stream_cannot_add_an_increment_after_the_base_of_a_new_stream()
    {
        var last = _directory.Manifest.Increments[^1];
        Write(AofRewriteKind.Fresh);
        Assert.Throws<IOException>(() => _directory.BeginIncrement(last));
        Write(AofRewriteKind.BaseOnly);
        Assert.Throws<IOException>(() => _directory.BeginIncrement(last));
        Assert.Equal(Named, Files);
    }

    [Fact]
    public void An_increment_of_the_old_stream_does_not_affect_the_new_stream()
    {
        using var fresh = _directory.BeginFresh();
        _directory.BeginIncrement(_directory.Manifest.Increments[^1]).Dispose();
        WriteBase(AofRewriteKind.Fresh);
        Assert.Equal(["appendonly.aof.2.base.rdb", "appendonly.aof.3.incr.aof"], Restarted().FilesToLoad.Select(file => file.Name));
    }

    private AofDirectory Open() => new(new FailingRenames(_faults), _folder.FullName, "appendonlydir", "appendonly.aof");

    private AofManifest Restarted()
    {
        var next = Open();
        next.Load();
        return next.Manifest;
    }

    private void AssertInFsync(AofManifest expected)
    {
        Assert.Equal(expected.FilesToLoad, _directory.Manifest.FilesToLoad);
        Assert.Equal(expected.FilesToLoad, Restarted().FilesToLoad);
        Assert.Equal(Named, Files.Where(name => !name.StartsWith("temp-", StringComparison.Ordinal)));
    }

    private void Write(AofRewriteKind kind)
    {
        if (kind == AofRewriteKind.Fresh)
        {
            _directory.BeginFresh().Dispose();
        }

        WriteBase(kind);
    }

    private void WriteBase(AofRewriteKind kind)
    {
        var file = _directory.NextBase(kind);
        file.Begin();
        file.Write("REDIS"u8);
        file.Commit();
    }

    private sealed class FailingRenames(Queue<FileRenameFailurePoint> faults) : ForwardingDisk
    {
        public override void Move(string source, string target, bool overwrite)
        {
            // Inject faults only into renames of the AOF manifest and incremental files, which are the only renames that the class under test does itself.
            var fault = FileRenameFailurePoint.None;
            if (!target.EndsWith(".rdb", StringComparison.Ordinal))
            {
                faults.TryDequeue(out fault);
            }

            if (fault == FileRenameFailurePoint.BeforeRename)
            {
                throw new IOException("Input/output error");
            }

            base.Move(source, target, overwrite);
            if (fault == FileRenameFailurePoint.AfterRename)
            {
                throw new IOException("Input/output error");
            }
        }
    }
}
