namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// Makes fsync, write or rename fail for chosen files of real processes, by compiling failing-disk.c and loading it with LD_PRELOAD. The fault can be changed
/// while a process runs, so one process can serve many test cases.
/// </summary>
public sealed class FailingDisk : IDisposable
{
    private readonly TestDirectory _directory = new();

    private FailingDisk()
    {
    }

    /// <summary>The operations that can fail.</summary>
    public static IReadOnlyList<string> Operations { get; } = ["write", "fsync", "rename"];

    /// <summary>The environment variables that enable this disk fault injection in a process and its child processes.</summary>
    public IReadOnlyDictionary<string, string> Environment => new Dictionary<string, string> { ["LD_PRELOAD"] = Library, ["FAILING_DISK"] = Control };

    private string Library => Path.Combine(_directory.FullName, "failing-disk.so");

    private string Control => Path.Combine(_directory.FullName, "control");

    /// <summary>Compiles the fault-injection library. No disk operation fails yet.</summary>
    public static async Task<FailingDisk> CreateAsync()
    {
        var disk = new FailingDisk();
        var (code, output) = await TestProcess.RunAsync(
            "cc", "-shared", "-fPIC", "-o", disk.Library, Path.Combine(AppContext.BaseDirectory, "Harness", "failing-disk.c"), "-ldl");
        Assert.True(code == 0, output);
        return disk;
    }

    /// <summary>The operating system's error message for a disk operation that is made to fail.</summary>
    public static string ErrorOf(string operation) => operation == "write" ? "No space left on device" : "Input/output error";

    /// <summary>Makes one kind of disk operation fail from now on for matching files, replacing any earlier fault.</summary>
    /// <param name="operation">One of <see cref="Operations"/>, or "stall" for writes that wait.</param>
    /// <param name="pattern">A shell pattern for the whole path, in which * also matches /. For rename it is the new path.</param>
    public void Fail(string operation, string pattern)
    {
        File.Move(_directory.Write("next", $"{operation} {pattern}"), Control, overwrite: true);
        File.Delete(Control + ".hits");
    }

    /// <summary>Waits until an operation has failed since <see cref="Fail"/>.</summary>
    public Task FailedAsync() => Eventually.TrueAsync($"a failure of '{File.ReadAllText(Control)}'", () => Task.FromResult(File.Exists(Control + ".hits")));

    /// <summary>Makes all disk operations succeed again.</summary>
    public void Repair() => File.Delete(Control);

    /// <inheritdoc/>
    public void Dispose() => _directory.Dispose();
}

/// <summary>Marks a test that uses a <see cref="FailingDisk"/>. The test is skipped, with a reason, on systems that cannot inject disk faults.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class FailingDiskFactAttribute : FactAttribute
{
    /// <summary>Skips the test unless it runs on Linux and a C compiler is installed.</summary>
    public FailingDiskFactAttribute() => Skip = OperatingSystem.IsLinux() ? InstalledPrograms.WhyMissing("cc") : "needs Linux, to preload a library";
}
