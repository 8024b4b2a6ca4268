using System.Diagnostics;
using AkkaKv.Proof.Fuzz.Coverage;

namespace AkkaKv.Proof.Fuzz;

/// <summary>
/// Runs each fuzz target in its own process. A crash, a hang or excessive memory use counts as a failure, just like one that the target reports itself. The
/// failing input is saved to a file.
/// </summary>
internal static class FuzzSupervisor
{
    /// <summary>The exit code with which a fuzzing child process reports that it found a failure and saved the input itself.</summary>
    public const int ExitWithFinding = 3;

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(500);

    /// <summary>Fuzzes all targets in turn; false if there was a finding.</summary>
    public static async Task<bool> RunAsync(FuzzOptions options, TextWriter output, CancellationToken stop)
    {
        Directory.CreateDirectory(options.Folder);
        bool isClean = true;
        using var copy = new CoverageInstrumentedBuild();
        foreach (string target in options.Targets.TakeWhile(_ => !stop.IsCancellationRequested))
        {
            string current = Path.Combine(Path.GetTempPath(), $"akkakv-fuzz-{Environment.ProcessId}-{target}");
            using Process process = Start(copy, options, target, current);
            string? death = await WatchAsync(process, current, stop);
            (long count, byte[] input) = CurrentFuzzInputFile.Read(current);
            File.Delete(current);
            await output.WriteLineAsync($"{target}: {count} inputs{(death is null && process.ExitCode == 0 ? "" : ", FOUND something")}");
            if (death is null && process.ExitCode == 0)
            {
                continue;
            }

            isClean = false;
            if (death is not null || process.ExitCode != ExitWithFinding)
            {
                await output.WriteLineAsync(Write(options.Folder, target, new FuzzFinding(input, death ?? $"the process ended with {process.ExitCode}")));
            }
        }
        return isClean;
    }

    /// <summary>Saves a failing fuzz input to a file, and returns a report that includes the command to reproduce the failure.</summary>
    public static string Write(string folder, string target, FuzzFinding finding)
    {
        Directory.CreateDirectory(folder);
        string file = Path.Combine(folder, $"{target}-{Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(finding.Input))[..12]}");
        File.WriteAllBytes(file, finding.Input);
        return $"{finding.What}\ninput of {finding.Input.Length} bytes; again: dotnet run -c Release --project tests/AkkaKv.Proof -- fuzz --target {target} "
            + $"--input {file}";
    }

    private static Process Start(CoverageInstrumentedBuild copy, FuzzOptions options, string target, string current)
    {
        bool isByDotnet = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet";
        var info = new ProcessStartInfo(isByDotnet ? Environment.ProcessPath! : copy.PathOf(Environment.ProcessPath!));
        if (isByDotnet)
        {
            info.ArgumentList.Add(copy.PathOf(typeof(FuzzSupervisor).Assembly.Location));
        }

        string seconds = options.PerTarget.TotalSeconds.ToString(System.Globalization.CultureInfo.InvariantCulture);
        foreach (string argument in (string[])[
            "fuzz-one", "--target", target, "--seconds", seconds, "--seed", $"{options.Seed}", "--folder", options.Folder, "--current", current])
        {
            info.ArgumentList.Add(argument);
        }

        return Process.Start(info) ?? throw new InvalidOperationException($"{info.FileName} did not start");
    }

    /// <summary>Waits for a target's process to end. Returns why it was killed, or null if it exited by itself.</summary>
    private static async Task<string?> WatchAsync(Process process, string current, CancellationToken stop)
    {
        long seen = -1;
        var since = Stopwatch.StartNew();
        while (!process.HasExited)
        {
            await Task.Delay(LookAgain, CancellationToken.None);
            long number = CurrentFuzzInputFile.Read(current).Number;
            if (number != seen)
            {
                since.Restart();
            }

            seen = number;
            process.Refresh();
            string? why = stop.IsCancellationRequested ? "it was stopped"
                : since.Elapsed > FuzzOptions.InputMax ? $"one input took more than {FuzzOptions.InputMax.TotalSeconds:0} s"
                : !process.HasExited && process.WorkingSet64 > FuzzOptions.ResidentMax ? $"the process took {process.WorkingSet64 / 1024 / 1024} MB"
                : null;
            if (why is null)
            {
                continue;
            }

            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            return stop.IsCancellationRequested ? null : why;
        }
        await process.WaitForExitAsync(CancellationToken.None);
        return null;
    }
}
