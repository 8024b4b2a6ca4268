namespace AkkaKv.Benchmarks;

/// <summary>Prints Markdown tables.</summary>
internal static class MarkdownTable
{
    /// <summary>Begins a table after an empty line.</summary>
    public static void Header(params string[] titles)
    {
        Console.WriteLine();
        Row(titles);
        Console.WriteLine($"|{string.Concat(titles.Select(_ => "---|"))}");
    }

    public static void Row(params string[] cells) => Console.WriteLine($"| {string.Join(" | ", cells)} |");

    /// <summary>Formats a measured value with one decimal below 100, and with none from 100 on.</summary>
    public static string Number(double value) => double.IsNaN(value) ? "–" : value.ToString(value < 100 ? "N1" : "N0");

    /// <summary>Formats the median of measured values like <see cref="Number"/>.</summary>
    public static string Median(IEnumerable<double> values) => Number(SideBySide.MedianWithConfidenceInterval.Of(values).Median);
}
