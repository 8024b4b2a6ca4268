using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Report;

/// <summary>Options of the benchmark report; see <see cref="Usage"/>.</summary>
internal sealed record BenchmarkReportOptions(string AkkaKvProgram, string Output, ReportSection[] Sections, bool MeasuresAgain, bool IsSmoke)
{
    public const string Usage =
        """
        report [--akkakv PATH] [--output FILE] [--sections LIST] [--again] [--quick]
          --akkakv PATH      a published akkakv program (artifacts/akkakv/akkakv)
          --output FILE      the page, written after each section (artifacts/benchmarks/report.md)
          --sections LIST    measure only these; a wrong name lists them all
          --again            also measure sections that artifacts/benchmarks has kept for this build
          --quick            tiny sizes that only show that the sections work, into artifacts/benchmarks/quick.md
        """;

    public const string KeptDirectory = "artifacts/benchmarks";

    /// <exception cref="FormatException">An argument is unknown or lacks its value, or the program is missing.</exception>
    public static BenchmarkReportOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var names = arguments.Choices("--sections", [.. ReportSection.All.Select(section => section.Name)]);
        var program = arguments.Text("--akkakv", "artifacts/akkakv/akkakv");
        var options = new BenchmarkReportOptions(
            ComparedServerExecutables.Find(program) ?? throw arguments.Wrong(
                $"{program} is not there; run `dotnet cake --target=Publish`, or name the program."),
            arguments.Text("--output", $"{KeptDirectory}/{(quick ? "quick" : "report")}.md"),
            [.. names.Select(name => ReportSection.All.Single(section => section.Name == name))], arguments.Flag("--again"), quick);
        arguments.End();
        return options;
    }
}
