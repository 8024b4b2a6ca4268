using System.Runtime.CompilerServices;
using System.Text;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Text;

/// <summary>The words that are neither indexed nor searched. They take no position in a text.</summary>
internal sealed class StopWords
{
    private static readonly StopWords Default = new(
    [
        "a", "an", "and", "are", "as", "at", "be", "but", "by", "for", "if", "in", "into", "is", "it", "no", "not", "of", "on", "or",
        "such", "that", "the", "their", "then", "there", "these", "they", "this", "to", "was", "will", "with",
    ]);

    private static readonly ConditionalWeakTable<IReadOnlyList<string>, StopWords> OfLists = [];

    private readonly byte[][] _sorted;
    private readonly int _lengthMax;

    private StopWords(IReadOnlyList<string> words)
    {
        _sorted = [.. words.Order(StringComparer.Ordinal).Select(Encoding.Latin1.GetBytes)];
        _lengthMax = words.Count == 0 ? -1 : words.Max(word => word.Length);
    }

    /// <summary>Returns a search index's stop words. They are cached per stop-word list, so only the first call for each list allocates.</summary>
    public static StopWords Of(IndexDefinition index) =>
        index.StopWords is { } words ? OfLists.GetValue(words, static list => new StopWords(list)) : Default;

    /// <summary>Whether the lower-case <paramref name="word"/> is a stop word.</summary>
    public bool Contains(ReadOnlySpan<byte> word)
    {
        int low = 0;
        int high = word.Length > _lengthMax ? 0 : _sorted.Length;
        while (low < high)
        {
            int middle = (low + high) / 2;
            int order = word.SequenceCompareTo(_sorted[middle]);
            if (order == 0)
            {
                return true;
            }

            (low, high) = order < 0 ? (low, middle) : (middle + 1, high);
        }

        return false;
    }
}
