using System.Diagnostics;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>Makes the file writes of one node wait, with the preloaded library of the end-to-end tests.</summary>
internal sealed class StallingDisk : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("akkakv-disk-").FullName;

    public StallingDisk()
    {
        using var source = typeof(StallingDisk).Assembly.GetManifestResourceStream("failing-disk.c")!;
        using var compiler = Process.Start(
            new ProcessStartInfo("cc", ["-shared", "-fPIC", "-o", Library, "-xc", "-", "-ldl"]) { RedirectStandardInput = true })!;
        source.CopyTo(compiler.StandardInput.BaseStream);
        compiler.StandardInput.Close();
        compiler.WaitForExit();
        if (compiler.ExitCode != 0)
        {
            throw new InvalidOperationException("cc could not compile failing-disk.c.");
        }
    }

    public List<(string Name, string Value)> Environment => [("LD_PRELOAD", Library), ("FAILING_DISK", Control)];

    private string Library => Path.Combine(_directory, "failing-disk.so");

    private string Control => Path.Combine(_directory, "control");

    public void Stall(string nodeName)
    {
        File.Delete($"{Control}.hits");
        File.WriteAllText(Control, $"stall */{nodeName}/*");
    }

    /// <exception cref="InvalidOperationException">No write has waited, so nothing was tested.</exception>
    public void Repair()
    {
        File.Delete(Control);
        if (!File.Exists($"{Control}.hits"))
        {
            throw new InvalidOperationException("The stalled disk has not held up any write.");
        }
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);
}
