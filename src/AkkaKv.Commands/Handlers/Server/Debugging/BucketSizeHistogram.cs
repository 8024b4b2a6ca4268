using System.Globalization;
using System.Text;

namespace AkkaKv.Commands.Handlers.Server.Debugging;

/// <summary>The distribution of a hash table's bucket sizes, in Redis's format.</summary>
internal sealed class BucketSizeHistogram
{
    private readonly SortedDictionary<int, long> _buckets = [];
    private long _count;
    private long _elements;

    /// <summary>Adds one hash table bucket with the given number of elements to the histogram.</summary>
    public void Add(int elements)
    {
        _buckets[elements] = _buckets.GetValueOrDefault(elements) + 1;
        _count++;
        _elements += elements;
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        const string Head = "Hash table 0 stats (main hash table):\n";
        if (_elements == 0)
        {
            return Head + "No stats available for empty dictionaries\n";
        }

        long used = _count - _buckets.GetValueOrDefault(0);
        double average = (double)_elements / used;
        StringBuilder text = new(Head);
        text.Append(CultureInfo.InvariantCulture,
            $" table size: {_count}\n number of elements: {_elements}\n different slots: {used}\n max chain length: {_buckets.Keys.Last()}\n");
        text.Append(CultureInfo.InvariantCulture,
            $" avg chain length (counted): {average:0.00}\n avg chain length (computed): {average:0.00}\n Chain length distribution:\n");
        foreach ((int elements, long buckets) in _buckets)
        {
            text.Append(CultureInfo.InvariantCulture, $"   {elements}: {buckets} ({100.0 * buckets / _count:0.00}%)\n");
        }

        return text.ToString();
    }
}
