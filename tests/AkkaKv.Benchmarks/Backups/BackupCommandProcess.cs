using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;

namespace AkkaKv.Benchmarks.Backups;

/// <summary>A run of <c>akkakv backup</c>, <c>restore</c> or <c>copy</c>.</summary>
internal sealed class BackupCommandProcess : IDisposable
{
    private static readonly TimeSpan RunLimit = TimeSpan.FromMinutes(10);

    private readonly Stopwatch _time = Stopwatch.StartNew();
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly Process _process;

    public BackupCommandProcess(string program, params string[] arguments)
    {
        _process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true })!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The lag in each progress line so far, in milliseconds. Requires <c>--json</c>.</summary>
    public IEnumerable<long> LagsMs => _lines.Where(line => line.StartsWith('{')).Select(line => (long?)JsonNode.Parse(line)!["lag_ms"]).OfType<long>();

    /// <summary>Runs the program to its end. Returns the elapsed time including startup, and the peak resident memory.</summary>
    public static (TimeSpan Time, long PeakBytes) Run(string program, params string[] arguments)
    {
        using var tool = new BackupCommandProcess(program, arguments);
        var peakBytes = 0L;
        while (!tool._process.WaitForExit(50) && tool._time.Elapsed < RunLimit)
        {
            peakBytes = Math.Max(peakBytes, tool.ReadPeakBytes());
        }

        return tool._process is { HasExited: true, ExitCode: 0 } ? (tool._time.Elapsed, peakBytes) : throw tool.Failure();
    }

    /// <summary>Waits for the next progress line that reports a lag.</summary>
    public void AwaitLag()
    {
        var before = LagsMs.Count();
        while (LagsMs.Count() == before)
        {
            if (_process.WaitForExit(50) || _time.Elapsed > RunLimit)
            {
                throw Failure();
            }
        }
    }

    public long ReadPeakBytes()
    {
        try
        {
            _process.Refresh();
            return _process.PeakWorkingSet64;
        }
        catch (InvalidOperationException)
        {
            // The process has just exited, so its peak memory can no longer be read.
            return 0;
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    private InvalidOperationException Failure() =>
        new($"akkakv {string.Join(' ', _process.StartInfo.ArgumentList)} has failed:\n{string.Join('\n', _lines.TakeLast(10))}");
}
