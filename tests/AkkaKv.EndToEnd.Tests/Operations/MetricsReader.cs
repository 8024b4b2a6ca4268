namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>
/// Reads Prometheus's text format as strictly as Prometheus does: each name is declared once, its samples stand together, and none comes twice.
/// </summary>
internal static class MetricsReader
{
    /// <summary>Parses Prometheus metrics text into a map from each sample's name and labels, exactly as written, to its value.</summary>
    public static Dictionary<string, double> Read(string text)
    {
        var samples = new Dictionary<string, double>(StringComparer.Ordinal);
        var declared = new HashSet<string>(StringComparer.Ordinal);
        string family = "";
        Assert.EndsWith("\n", text);
        foreach (string line in text.TrimEnd('\n').Split('\n'))
        {
            if (line.StartsWith("# HELP ", StringComparison.Ordinal))
            {
                continue;
            }

            if (line.StartsWith("# TYPE ", StringComparison.Ordinal))
            {
                family = line.Split(' ')[2];
                Assert.Contains(line.Split(' ')[3], new[] { "gauge", "counter", "summary", "histogram" });
                Assert.True(declared.Add(family), $"{family} is declared twice");
                continue;
            }
            Assert.Matches("^[a-z_:][a-z0-9_:]*(\\{([a-z_]+=\"([^\"\\\\]|\\\\.)*\",?)*\\})? ([0-9.E+-]+|\\+Inf)$", line);
            Assert.StartsWith(family, line);
            int space = line.LastIndexOf(' ');
            double value = line[space..] == " +Inf" ? double.PositiveInfinity : double.Parse(line[space..], System.Globalization.CultureInfo.InvariantCulture);
            Assert.True(samples.TryAdd(line[..space], value), $"{line[..space]} comes twice");
        }
        return samples;
    }
}
