using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Search;

/// <summary>Checks the reply to one search query against all the values that the indexed keys may have had while the query ran.</summary>
/// <param name="answer">The query and its reply.</param>
/// <param name="keys">All keys that the index covers.</param>
/// <param name="began">When the query was sent.</param>
/// <param name="now">When the query was answered.</param>
/// <param name="matches">The query's filter.</param>
internal sealed class SearchResultChecker(
    RequestResult answer, IReadOnlyList<IndexedKeyWriteHistory> keys, OrderedTimestamp began, OrderedTimestamp now, Func<DocumentVersion, bool> matches)
{
    private readonly Dictionary<string, (IndexedKeyWriteHistory Key, PossibleIndexedKeyStates States)> _keys = keys.ToDictionary(
        key => key.Name, key => (key, key.StatesSince(began)));

    /// <summary>The keys that match the query and did not change while it ran.</summary>
    private IEnumerable<(IndexedKeyWriteHistory Key, DocumentVersion Version)> Certain =>
        _keys.Values.Where(entry => entry.States.Certain is { } version && matches(version)).Select(entry => (entry.Key, entry.States.Certain!));

    /// <summary>Checks the reply to an FT.SEARCH whose LIMIT is large enough for all matches. The matches may come in any order.</summary>
    public void CheckAll()
    {
        var rows = ReadRows();
        CheckCount("the total", answer.Result[0].Integer, _ => true);
        if (Steady(_ => true).FirstOrDefault(key => !rows.Exists(row => row.Key == key.Name)) is { } missing)
        {
            throw Violation($"{missing} is missing");
        }
    }

    /// <summary>Checks the reply to an FT.SEARCH for one page of matches, sorted by position.</summary>
    /// <param name="offset">The number of matches before the result page.</param>
    /// <param name="count">The size of the result page.</param>
    /// <param name="totalMax">The K of a KNN query.</param>
    public void CheckPage(int offset, int count, int totalMax = int.MaxValue)
    {
        var rows = ReadRows();
        CheckCount("the total", answer.Result[0].Integer, _ => true, totalMax);

        // A document that changes during the query may be counted towards the result page and then be left out of the reply, so allow the page to be that much
        // shorter.
        var changing = CountPossible(_ => true) - Certain.Count();
        if (rows.Count > count || rows.Count < Math.Min(count, Certain.Count() - offset) - changing)
        {
            throw Violation($"the page has {rows.Count} documents");
        }

        var last = -1;
        foreach (var (rowIndex, row) in rows.Index().Where(row => _keys[row.Item.Key].States.Certain is not null))
        {
            var position = row.Version.Position;
            if (position < last || offset + rowIndex + changing < Certain.Count(other => other.Version.Position < position)
                || offset + rowIndex >= CountPossible(other => other.Position <= position))
            {
                throw Violation($"{_keys[row.Key].Key} is not in its place");
            }

            last = position;
        }

        if (offset == 0)
        {
            CheckReturned(rows, version => version.Position < last);
        }
    }

    /// <summary>Checks the reply to an FT.AGGREGATE that counts the documents of each color.</summary>
    public void CheckGroups()
    {
        var groups = answer.Result.Items.Skip(1).ToLookup(row => Field(row, "color"), row => Number(row, "count"));
        if (groups.FirstOrDefault(group => group.Count() > 1) is { } twice)
        {
            throw Violation($"the group {twice.Key} is returned twice");
        }

        foreach (var color in DocumentVersion.Colors)
        {
            CheckCount($"the count of {color}", groups[color].Sum(), version => version.Color == color);
        }

        CheckCount("the sum of the counts", groups.Sum(group => group.Sum()), _ => true);
    }

    private static string? Field(RespValue fields, string name) => fields.Items.Chunk(2).FirstOrDefault(pair => pair[0].Text == name)?[^1].Text;

    private long Number(RespValue fields, string name) =>
        long.TryParse(Field(fields, name), CultureInfo.InvariantCulture, out var number) ? number : throw Violation($"{fields} has no {name}");

    private List<(string Key, DocumentVersion Version)> ReadRows()
    {
        var rows = new List<(string Key, DocumentVersion Version)>();
        foreach (var row in answer.Result.Items.Skip(1).Chunk(2))
        {
            var (name, number) = (row[0].Text, Number(row[^1], "number"));
            if (rows.Exists(earlier => earlier.Key == name))
            {
                throw Violation($"{name} is returned twice");
            }

            if (!_keys.TryGetValue(name, out var entry))
            {
                throw Violation($"{name} is returned, but no client wrote it");
            }

            if (entry.States.Versions.Find(version => version.Number == number && matches(version)) is not { } shown)
            {
                throw Violation($"document {number} is returned for {entry.Key}");
            }

            // Mark the returned document version as confirmed. A search returns only committed writes, so every later search must also see that write.
            shown.Confirmed ??= now;
            rows.Add((name, shown));
        }

        return rows;
    }

    /// <summary>The keys that matched the query for its whole duration, even if their documents changed meanwhile.</summary>
    private IEnumerable<IndexedKeyWriteHistory> Steady(Func<DocumentVersion, bool> isCounted) =>
        _keys.Values.Where(entry => !entry.States.MayBeMissing && entry.States.Versions.TrueForAll(version => matches(version) && isCounted(version)))
            .Select(entry => entry.Key);

    private int CountPossible(Func<DocumentVersion, bool> isCounted) =>
        _keys.Values.Count(entry => entry.States.Versions.Exists(version => matches(version) && isCounted(version)));

    private void CheckCount(string what, long count, Func<DocumentVersion, bool> isCounted, int countMax = int.MaxValue)
    {
        var (certain, possible) = (Steady(isCounted).Count(), CountPossible(isCounted));
        var unchanged = Certain.Count(entry => isCounted(entry.Version));
        var least = certain <= countMax && possible <= countMax ? certain : Math.Min(unchanged, countMax) - (possible - unchanged);
        if (count < least || count > Math.Min(possible, countMax))
        {
            throw Violation($"{what} is {count}, but a scan finds {certain} to {possible}");
        }
    }

    private void CheckReturned(List<(string Key, DocumentVersion Version)> rows, Func<DocumentVersion, bool> isDue)
    {
        foreach (var (key, version) in Certain)
        {
            if (isDue(version) && !rows.Exists(row => row.Key == key.Name))
            {
                throw Violation($"{key} is missing");
            }
        }
    }

    private InvariantViolation Violation(string problem) => new("search", $"{problem}: {answer}");
}
