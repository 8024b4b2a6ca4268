using System.Diagnostics;

namespace AkkaKv.Proof.Mutations;

/// <summary>A copy of the sources in a temporary directory, where they may be changed, built and run.</summary>
internal sealed class TemporarySourceTree : IDisposable
{
    private const string Output = "bin/Release/net11.0";

    private static readonly string[] NotSources = ["bin", "obj", "node_modules"];
    private static readonly TimeSpan BuildTimeMax = TimeSpan.FromMinutes(20);
    private static readonly string[] BuildOptions = ["-c", "Release", "-v", "quiet", "-p:RunAnalyzers=false", "-p:EnforceCodeStyleInBuild=false"];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("akkakv-mutants-");
    private readonly HashSet<string> _built = new(StringComparer.Ordinal);

    /// <summary>Copies the solution that this program was built from.</summary>
    public TemporarySourceTree()
    {
        var root = FindRoot();
        foreach (var file in root.EnumerateFiles())
        {
            file.CopyTo(Path.Combine(_directory.FullName, file.Name));
        }

        foreach (var name in (string[])["src", "hocon", "docs", "tests/AkkaKv.Simulation", "tests/AkkaKv.Tests", "tests/AkkaKv.EndToEnd.Tests",
            "tests/AkkaKv.Benchmarks", "tests/AkkaKv.Proof"])
        {
            Copy(new DirectoryInfo(Path.Combine(root.FullName, name)), Path.Combine(_directory.FullName, name));
        }
    }

    /// <summary>The directory that has AkkaKv.sln.</summary>
    public static DirectoryInfo FindRoot()
    {
        for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (File.Exists(Path.Combine(directory.FullName, "AkkaKv.sln")))
            {
                return directory;
            }
        }
        throw new DirectoryNotFoundException("The sources are not there: this needs a build inside the repository.");
    }

    /// <summary>The path of a test project's assembly, relative to the repository root.</summary>
    public static string AssemblyOf(string testProject) => $"tests/{testProject}/{Output}/{testProject}.dll";

    /// <summary>
    /// Compiles a mutant (a deliberate bug) into a test project's build output, until the returned object is disposed. Only the changed projects are compiled,
    /// so a mutant must not change what other projects compile against.
    /// </summary>
    /// <exception cref="InvalidDataException">The mutated source does not compile.</exception>
    public async Task<IDisposable> BuildMutantAsync(Mutant mutant, string testProject)
    {
        if (_built.Add(testProject))
        {
            await BuildAsync($"tests/{testProject}");
        }

        var originals = new OriginalFileRestorer();
        foreach (var change in mutant.Changes)
        {
            File.WriteAllText(originals.Keep(PathOf(change.File)), change.Apply(File.ReadAllText(PathOf(change.File))));
        }

        foreach (var project in mutant.Changes.Select(change => change.File.Split('/')[1]).Distinct())
        {
            await BuildAsync($"src/{project}", "--no-restore", "--no-dependencies");
            var assembly = project == "AkkaKv.Server" ? "akkakv.dll" : $"{project}.dll";
            foreach (var user in ((string[])[$"tests/{testProject}", "src/AkkaKv.Server"]).Where(user => user != $"src/{project}"))
            {
                if (PathOf($"{user}/{Output}/{assembly}") is var used && File.Exists(used))
                {
                    File.Copy(PathOf($"src/{project}/{Output}/{assembly}"), originals.Keep(used), overwrite: true);
                }
            }
        }
        return originals;
    }

    /// <summary>Runs a program in the source copy, and returns its exit code and output. The code is -1 if it was killed for taking too long.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(TimeSpan timeMax, string program, params string[] arguments)
    {
        var info = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = _directory.FullName,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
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

    private string PathOf(string file) => Path.Combine(_directory.FullName, file);

    private async Task BuildAsync(string project, params string[] options)
    {
        var (code, written) = await RunAsync(BuildTimeMax, "dotnet", ["build", project, .. BuildOptions, .. options]);
        if (code == -1)
        {
            throw new TimeoutException($"The build of {project} took more than {BuildTimeMax.TotalMinutes} minutes.");
        }

        if (code != 0)
        {
            throw new InvalidDataException($"A mutant does not compile:\n{written}");
        }
    }

    private static void Copy(DirectoryInfo from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in from.EnumerateFiles())
        {
            file.CopyTo(Path.Combine(to, file.Name));
        }

        foreach (var directory in from.EnumerateDirectories().Where(directory => !NotSources.Contains(directory.Name)))
        {
            Copy(directory, Path.Combine(to, directory.Name));
        }
    }

    private sealed class OriginalFileRestorer : IDisposable
    {
        private readonly Dictionary<string, byte[]> _contents = new(StringComparer.Ordinal);

        public string Keep(string path)
        {
            _contents.TryAdd(path, File.ReadAllBytes(path));
            return path;
        }

        public void Dispose()
        {
            foreach (var (path, bytes) in _contents)
            {
                File.WriteAllBytes(path, bytes);
            }
        }
    }
}
