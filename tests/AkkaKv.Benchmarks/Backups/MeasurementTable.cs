namespace AkkaKv.Benchmarks.Backups;

/// <summary>Collects measurements by name, and prints the median and range of each as a Markdown table.</summary>
internal sealed class MeasurementTable
{
    private readonly List<(string Name, double Value)> _figures = [];

    public void Add(string name, double value) => _figures.Add((name, value));

    public void Print(string heading)
    {
        Console.WriteLine($"| {heading} | median | least | most |");
        Console.WriteLine("|--|--:|--:|--:|");
        foreach (var row in _figures.GroupBy(figure => figure.Name, figure => figure.Value))
        {
            Console.WriteLine($"| {row.Key} | {row.Order().ElementAt(row.Count() / 2):F2} | {row.Min():F2} | {row.Max():F2} |");
        }

        Console.WriteLine();
    }
}
