using AkkaKv.Keyspace.Geo;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;
using static AkkaKv.Tests.Search.Indexes.IndexedStoreFixture;

namespace AkkaKv.Tests.Search.Indexes;

/// <summary>A document as a test knows it. A value is a string, a double, a <see cref="GeoPoint"/> or a pair of floats.</summary>
internal sealed record ModelDocument(string Key, Dictionary<string, object[]> Values, HashSet<string> ExpiredFields, bool IsHidden)
{
    public IEnumerable<T> Of<T>(FieldDefinition field) => IsMissing(field) ? [] : Values[field.Name].Cast<T>();

    public bool IsMissing(FieldDefinition field) => !Values.ContainsKey(field.Name) || ExpiredFields.Contains(field.Name);
}

/// <summary>Decides without an index whether a document matches.</summary>
internal sealed class BruteForceMatcher(IndexDefinition definition)
{
    public static double DistanceOf((float X, float Y) point, byte[] vector) =>
        Math.Pow(point.X - BitConverter.ToSingle(vector, 0), 2) + Math.Pow(point.Y - BitConverter.ToSingle(vector, 4), 2);

    public static byte[] StemOf(byte[] word)
    {
        byte[] stem = new byte[word.Length];
        return stem[..EnglishStemmer.Stem(word, stem)];
    }

    public bool Matches(QueryNode node, ModelDocument document) => !document.IsHidden && Holds(node, document);

    private static bool AreNear(List<int>[] words, int slop, bool isInOrder, List<int> chosen)
    {
        bool isNear = chosen.Count == 0 || chosen.Max() - chosen.Min() - (chosen.Count - 1) <= slop;
        if (isInOrder && !(isNear && chosen.SequenceEqual(chosen.Order())))
        {
            return false;
        }

        return chosen.Count < words.Length
            ? words[chosen.Count].Exists(position => AreNear(words, slop, isInOrder, [.. chosen, position]))
            : isNear && (isInOrder || chosen.Max() > chosen.Min());
    }

    private bool Holds(QueryNode node, ModelDocument document) => node switch
    {
        MatchAllQueryNode or OptionalQueryNode => true,
        AndQueryNode and => and.Children.All(child => Holds(child, document))
            && (and.Slop is null || AreNear([.. and.Children.Select(child => PositionsOf(child, document))], and.Slop.Value, and.IsInOrder, [])),
        OrQueryNode or => or.Children.Any(child => Holds(child, document)),
        NotQueryNode not => !Holds(not.Child, document),
        WordQueryNode => PositionsOf(node, document).Count > 0,
        TagQueryNode tag => document.Of<string>(tag.Field)
            .Select(value => Bytes(tag.Field.IsCaseSensitive ? value : value.ToLowerInvariant()))
            .Any(value => (value.Length > 0 || tag.Field.IndexesEmpty) && tag.Patterns.Any(pattern => TermMatcher.Matches(pattern, value))),
        NumericRangeQueryNode range => document.Of<double>(range.Field)
            .Any(value => value >= range.Min && value <= range.Max && !(range.ExcludesMin && value == range.Min) && !(range.ExcludesMax && value == range.Max)),
        GeoRadiusQueryNode circle => document.Of<GeoPoint>(circle.Field)
            .Any(point => GeoMath.Distance(new GeoPoint(circle.Longitude, circle.Latitude), point) <= circle.RadiusMeters),
        VectorRangeQueryNode range => document.Of<(float, float)>(range.Field).Any(point => DistanceOf(point, range.Vector) <= range.Radius),
        MissingFieldQueryNode missing => document.IsMissing(missing.Field),
        InKeysQueryNode keys => keys.Keys.Any(key => key.AsSpan().SequenceEqual(Bytes(document.Key))),
        _ => false,
    };

    private List<int> PositionsOf(QueryNode node, ModelDocument document)
    {
        if (node is OrQueryNode or)
        {
            return [.. or.Children.SelectMany(child => PositionsOf(child, document))];
        }

        var sought = (WordQueryNode)node;
        List<int> positions = [];
        int position = 0;
        foreach ((int bit, TextField field) in definition.Fields.OfType<TextField>().Index())
        {
            bool isSearched = (sought.Fields & (UInt128.One << bit)) != 0 && !document.IsMissing(field);
            foreach ((int number, object value) in document.Values.GetValueOrDefault(field.Name, []).Index())
            {
                position += number > 0 ? 99 : 0;
                foreach (byte[] word in ((string)value).Split(' ').Where(word => word != "the").Select(Bytes))
                {
                    position++;
                    byte[]? indexedStem = !field.NoStem && word.Length >= 4 && !word.SequenceEqual(StemOf(word)) ? StemOf(word) : null;
                    bool hasStem = sought.Stem is { } stem
                        ? (stem.SequenceEqual(word) && !(field.NoStem && sought.NamesFields)) || (indexedStem is not null && stem.SequenceEqual(indexedStem))
                        : indexedStem is not null && sought.Pattern.Kind == TermPatternKind.Fuzzy
                            && TermMatcher.Matches(sought.Pattern, [(byte)'+', .. indexedStem]);
                    if (isSearched && (hasStem || TermMatcher.Matches(sought.Pattern, word)))
                    {
                        positions.Add(position);
                    }
                }
            }
        }

        return positions;
    }
}
