namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>A temporary directory of one test, removed at its end.</summary>
public sealed class TestDirectory : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("akkakv-test-");

    /// <summary>The temporary directory's full path.</summary>
    public string FullName => _directory.FullName;

    /// <summary>Writes a file into the temporary directory and returns the file's path.</summary>
    public string Write(string name, string text)
    {
        string path = Path.Combine(FullName, name);
        File.WriteAllText(path, text);
        return path;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            _directory.Delete(recursive: true);
        }
        catch (IOException)
        {
            // Ignore the failure: a killed process may still be writing a file, and the operating system cleans up its temporary directory eventually.
        }
    }
}
