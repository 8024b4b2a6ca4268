namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>A table that collects any number of measurements of AkkaKv and redis-server, and prints their medians and the ratio between them.</summary>
internal sealed class ComparisonTable
{
    private readonly List<ComparisonRow> _rows = [];

    /// <summary>Adds a measurement to a row. Rows are shown in the order in which they were first used.</summary>
    /// <param name="what">The row's label, with its unit.</param>
    /// <param name="server">The server that was measured.</param>
    /// <param name="value">The measured value.</param>
    public void Add(string what, ServerProcess server, double value)
    {
        var row = _rows.Find(row => row.What == what);
        if (row is null)
        {
            _rows.Add(row = new ComparisonRow(what, [], []));
        }

        (server.IsOurs ? row.Ours : row.Theirs).Add(value);
    }

    /// <summary>Prints the table as Markdown.</summary>
    public void Print()
    {
        Console.WriteLine("| | redis-server | akkakv | ours / theirs |");
        Console.WriteLine("|---|---|---|---|");
        foreach (var row in _rows)
        {
            var (theirs, ours) = (Median(row.Theirs), Median(row.Ours));
            Console.WriteLine($"| {row.What} | {Show(theirs)} | {Show(ours)} | {(theirs > 0 ? $"{ours / theirs:F2}" : "–")} |");
        }
    }

    private static string Show(double value) => double.IsNaN(value) ? "–" : value.ToString(value < 100 ? "N1" : "N0");

    private static double Median(List<double> values)
    {
        if (values.Count == 0)
        {
            return double.NaN;
        }

        var sorted = values.Order().ToArray();
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private sealed record ComparisonRow(string What, List<double> Theirs, List<double> Ours);
}
