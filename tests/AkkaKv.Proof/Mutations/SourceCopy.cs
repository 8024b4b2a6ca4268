using System.Diagnostics;

namespace AkkaKv.Proof.Mutations;

/// <summary>A copy of the sources in a temporary directory, where they may be changed, built and run.</summary>
internal sealed class SourceCopy : IDisposable
{
    private static readonly string[] NotSources = ["bin", "obj", "node_modules"];
    private static readonly TimeSpan BuildTimeMax = TimeSpan.FromMinutes(5);
    private static readonly string[] BuildOptions = ["-c", "Release", "-v", "quiet", "-p:RunAnalyzers=false", "-p:EnforceCodeStyleInBuild=false"];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("akkakv-mutants-");

    /// <summary>Copies the solution that this program was built from.</summary>
    public SourceCopy()
    {
        var root = FindRoot();
        foreach (var file in root.EnumerateFiles())
            file.CopyTo(Path.Combine(_directory.FullName, file.Name));
        foreach (var name in (string[])["src", "hocon", "tests/AkkaKv.Simulation", "tests/AkkaKv.Tests", "tests/AkkaKv.EndToEnd.Tests"])
            Copy(new DirectoryInfo(Path.Combine(root.FullName, name)), Path.Combine(_directory.FullName, name));
    }

    /// <summary>The directory that has AkkaKv.sln.</summary>
    public static DirectoryInfo FindRoot()
    {
        for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (File.Exists(Path.Combine(directory.FullName, "AkkaKv.sln")))
                return directory;
        }
        throw new DirectoryNotFoundException("The sources are not there: this needs a build inside the repository.");
    }

    /// <summary>Changes files until the result is disposed.</summary>
    public IDisposable Change(Mutant mutant)
    {
        var originals = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var change in mutant.Changes)
        {
            var path = Path.Combine(_directory.FullName, change.File);
            var text = File.ReadAllText(path);
            originals.TryAdd(path, text);
            File.WriteAllText(path, change.Apply(text));
        }
        return new Restoration(originals);
    }

    /// <summary>The full path of one of its files.</summary>
    public string PathOf(string file) => Path.Combine(_directory.FullName, file);

    /// <summary>Builds a project without analyzers.</summary>
    /// <exception cref="InvalidDataException">It does not compile.</exception>
    public async Task BuildAsync(string project, params string[] options)
    {
        var (code, written) = await RunAsync(BuildTimeMax, "dotnet", ["build", project, .. BuildOptions, .. options]);
        if (code != 0)
            throw new InvalidDataException($"A mutant does not compile:\n{written}");
    }

    /// <summary>Runs a program in it and returns its exit code and what it wrote; -1 when it was ended because it took too long.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(TimeSpan timeMax, string program, params string[] arguments)
    {
        var info = new ProcessStartInfo(program, arguments) { WorkingDirectory = _directory.FullName, RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(info)!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        using var deadline = new CancellationTokenSource(timeMax);
        try
        {
            await process.WaitForExitAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            return (-1, await output);
        }
        return (process.ExitCode, await output + await errors);
    }

    /// <inheritdoc/>
    public void Dispose() => _directory.Delete(recursive: true);

    private static void Copy(DirectoryInfo from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in from.EnumerateFiles())
            file.CopyTo(Path.Combine(to, file.Name));
        foreach (var directory in from.EnumerateDirectories().Where(directory => !NotSources.Contains(directory.Name)))
            Copy(directory, Path.Combine(to, directory.Name));
    }

    private sealed class Restoration(Dictionary<string, string> originals) : IDisposable
    {
        public void Dispose()
        {
            foreach (var (path, text) in originals)
                File.WriteAllText(path, text);
        }
    }
}
