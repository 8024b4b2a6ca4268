using System.Collections.Immutable;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search;

namespace AkkaKv.Commands.Search;

/// <summary>A dictionary of FT.SPELLCHECK. It is saved and agreed on like an index, under a name with a prefix. A character is one byte.</summary>
/// <param name="Title">The name that clients use.</param>
/// <param name="Words">The words. A dictionary without any does not exist.</param>
internal sealed record NamedDictionary(string Title, ImmutableSortedSet<string> Words) : IndexOrAlias(NameOf(Title))
{
    private const string Prefix = "@@dictionary ";
    private const int WordsMax = 100_000;
    private const int WordLengthMax = 1024;
    private const int BytesMax = 2 * 1024 * 1024;

    private int Bytes { get; init; }

    public static string NameOf(string title) => Prefix + title;

    /// <summary>What FT.DICTADD or FT.DICTDEL makes of a dictionary; null stands for none.</summary>
    public static NamedDictionary? Change(IndexOrAlias? before, in RequestArguments request, bool adds)
    {
        string title = Read(request[1]);
        var dictionary = before is null ? new NamedDictionary(title, ImmutableSortedSet.Create<string>(StringComparer.Ordinal))
            : before as NamedDictionary ?? throw new SearchException("Dictionary conflicts with an existing index name");
        (ImmutableSortedSet<string>.Builder words, int bytes) = (dictionary.Words.ToBuilder(), dictionary.Bytes);
        for (int i = 2; i < request.Count; i++)
        {
            string word = Read(request[i]);
            bytes += adds ? (words.Add(word) ? word.Length : 0) : (words.Remove(word) ? -word.Length : 0);
            if (words.Count > WordsMax || bytes > BytesMax)
            {
                throw new SearchException($"A dictionary is limited to {WordsMax} words and {BytesMax} bytes");
            }
        }

        return words.Count == 0 ? null : dictionary with { Words = words.ToImmutable(), Bytes = bytes };
    }

    /// <summary>The requests that turn one state of a dictionary into another. Either may be null.</summary>
    public static IEnumerable<byte[][]> ChangesBetween(NamedDictionary? before, NamedDictionary? after) =>
        ((byte[][][])[Difference("FT.DICTDEL", before, after), Difference("FT.DICTADD", after, before)]).Where(request => request.Length > 2);

    public bool HasSameWords(NamedDictionary other) => Words == other.Words || (Bytes == other.Bytes && Words.SequenceEqual(other.Words));

    public override byte[][] ToRequest() => Difference("FT.DICTADD", this, null);

    private static byte[][] Difference(string command, NamedDictionary? one, NamedDictionary? other) =>
        one is null || one.Words == other?.Words ? [] : Request([command, one.Title, .. one.Words.Where(word => other?.Words.Contains(word) != true)]);

    private static string Read(ReadOnlySpan<byte> word) => word.Length <= WordLengthMax
        ? Encoding.Latin1.GetString(word)
        : throw new SearchException($"The name and the words of a dictionary are limited to {WordLengthMax} bytes");
}
