using System.Globalization;
using System.Text;

namespace AkkaKv.Server.Metrics;

/// <summary>Metrics in Prometheus's text format 0.0.4. Samples of one metric are grouped, in whatever order they are added.</summary>
internal sealed class PrometheusText
{
    /// <summary>The HTTP content type of the format.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    private readonly Dictionary<string, StringBuilder> _samples = new(StringComparer.Ordinal);
    private readonly List<(string Name, string Type, string Help)> _families = [];

    /// <summary>The labels of all samples that are added from now on, after their own.</summary>
    public (string Name, string Value)[] CommonLabels { get; set; } = [];

    /// <summary>Adds a gauge: a metric whose value goes up and down.</summary>
    public void Gauge(string name, string help, double value, params ReadOnlySpan<(string Name, string Value)> labels) =>
        Add(Family(name, "gauge", help), name, value, labels);

    /// <summary>Adds a counter: a metric whose value only grows while the process lives.</summary>
    public void Counter(string name, string help, double value, params ReadOnlySpan<(string Name, string Value)> labels) =>
        Add(Family(name, "counter", help), name, value, labels);

    /// <summary>Adds a summary: some percentiles, the sum and the count.</summary>
    public void Summary(
        string name, string help, IEnumerable<(string Quantile, double Value)> percentiles, double sum, double count, (string Name, string Value) label)
    {
        StringBuilder samples = Family(name, "summary", help);
        foreach ((string quantile, double value) in percentiles)
        {
            Add(samples, name, value, [label, ("quantile", quantile)]);
        }

        Add(samples, name + "_sum", sum, [label]);
        Add(samples, name + "_count", count, [label]);
    }

    /// <summary>Adds a histogram.</summary>
    /// <param name="name">The histogram's metric name.</param>
    /// <param name="help">The metric's description.</param>
    /// <param name="counts">How many values fell into each bucket, not cumulative.</param>
    /// <param name="boundOf">Returns the upper bound of the histogram bucket with a given index. Not called for the last bucket, which is unbounded.</param>
    /// <param name="sum">The sum of all values.</param>
    public void Histogram(string name, string help, IReadOnlyList<long> counts, Func<int, double> boundOf, double sum)
    {
        StringBuilder samples = Family(name, "histogram", help);
        long total = 0;
        for (int bucket = 0; bucket < counts.Count; bucket++)
        {
            total += counts[bucket];
            string bound = bucket == counts.Count - 1 ? "+Inf" : boundOf(bucket).ToString("0.#########", CultureInfo.InvariantCulture);
            Add(samples, name + "_bucket", total, [("le", bound)]);
        }
        Add(samples, name + "_sum", sum, []);
        Add(samples, name + "_count", total, []);
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        var text = new StringBuilder();
        foreach ((string name, string type, string help) in _families)
        {
            text.Append("# HELP ").Append(name).Append(' ').Append(help).Append('\n');
            text.Append("# TYPE ").Append(name).Append(' ').Append(type).Append('\n');
            text.Append(_samples[name]);
        }
        return text.ToString();
    }

    private StringBuilder Family(string name, string type, string help)
    {
        if (!_samples.TryGetValue(name, out StringBuilder? samples))
        {
            _samples.Add(name, samples = new StringBuilder());
            _families.Add((name, type, help));
        }
        return samples;
    }

    private void Add(StringBuilder samples, string name, double value, ReadOnlySpan<(string Name, string Value)> own)
    {
        (string Name, string Value)[] labels = [.. own, .. CommonLabels];
        samples.Append(name);
        for (int i = 0; i < labels.Length; i++)
        {
            samples.Append(i == 0 ? '{' : ',').Append(labels[i].Name).Append("=\"");
            foreach (char character in labels[i].Value)
            {
                samples.Append(character switch { '\\' => @"\\", '"' => "\\\"", '\n' => @"\n", _ => character.ToString() });
            }

            samples.Append('"');
        }
        string number = double.IsPositiveInfinity(value) ? "+Inf" : value.ToString("R", CultureInfo.InvariantCulture);
        samples.Append(labels.Length > 0 ? "} " : " ").Append(number).Append('\n');
    }
}
