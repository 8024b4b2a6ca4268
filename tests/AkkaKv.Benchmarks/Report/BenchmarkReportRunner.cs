using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaKv.Benchmarks.Load;

namespace AkkaKv.Benchmarks.Report;

/// <summary>Runs the benchmark report's sections that have no result for this build yet, and rewrites the report after each one.</summary>
internal static class BenchmarkReportRunner
{
    public static int Execute(BenchmarkReportOptions options)
    {
        if (!LoadGenerator.CanRun())
        {
            return 2;
        }

        using var interruption = new CancellationTokenSource();
        using PosixSignalRegistration onInterrupt = Catch(PosixSignal.SIGINT), onTermination = Catch(PosixSignal.SIGTERM);
        var page = new ReportPage(options);
        Console.WriteLine(page.Setup);
        page.Write();
        ReportSection[] due = [.. options.Sections.Where(section => options.MeasuresAgain || page.Kept(section) is not { IsComplete: true })];
        var (clock, missing) = (Stopwatch.StartNew(), due.ToList());
        foreach (var (index, section) in due.Index())
        {
            var began = clock.Elapsed;
            Console.WriteLine($"\n[{began:mm\\:ss}] {index + 1} of {due.Length}, {section.Name}: {section.Command(options.IsSmoke)}");
            var result = ReportSectionProcess.Run(section, options, interruption.Token);
            if (interruption.IsCancellationRequested)
            {
                break;
            }

            page.Keep(section, result);
            page.Write();
            if (result.IsComplete)
            {
                missing.Remove(section);
            }

            Console.WriteLine(string.Join(
                '\n', result.Goals.Append($"{section.Name} {(result.IsComplete ? "finished" : "FAILED")} after {(clock.Elapsed - began).TotalSeconds:F0} s.")));
        }

        Console.WriteLine($"\n{options.Output} is written.");
        if (missing.Count > 0)
        {
            Console.WriteLine($"Not finished: {string.Join(',', missing.Select(section => section.Name))}. Run the report again to measure them.");
        }

        return missing.Count == 0 ? 0 : 1;

        PosixSignalRegistration Catch(PosixSignal signal) => PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            interruption.Cancel();
        });
    }
}
