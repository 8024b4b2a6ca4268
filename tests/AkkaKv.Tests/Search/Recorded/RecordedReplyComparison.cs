using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Search.Recorded;

/// <summary>Compares two replies, but only in the respects that Redis guarantees.</summary>
internal static class RecordedReplyComparison
{
    /// <summary>A description of the differences that are tolerated between our replies and Redis's recorded replies. The test prints it.</summary>
    public const string Rules = """
        A reply matches if it is equal but for these freedoms:
        - An error matches an error. The recording has no error texts.
        - The order of rows counts only with SORTBY. Rows with equal sort values may change places.
        - The order of the fields in a row, and of the items that TOLIST collects, does not count.
        - Without SORTBY, a page of FT.SEARCH that is smaller than the result may hold other rows. Redis's rows must then be in our whole result.
        - Vector distances may differ by 1e-6, relative to the distance if that is above 1. They are computed in 32 bits, in an order that depends on the processor.
        - The number at the start of FT.AGGREGATE's reply does not count. In Redis it is mostly 1, whatever the number of rows.
        An exact match has no freedom but the first.
        """;

    private const double DistanceTolerance = 1e-6;

    /// <summary>Compares our reply with Redis's recorded reply. Returns a short description of the first difference, or null if they match.</summary>
    /// <param name="command">The request that both replies answer.</param>
    /// <param name="expected">The reply of Redis.</param>
    /// <param name="actual">The reply of our node.</param>
    /// <param name="ask">Sends another request to the node.</param>
    public static string? FindDifference(string[] command, RecordedReply expected, RecordedReply actual, Func<string[], RecordedReply> ask)
    {
        if (expected.IsError || actual.IsError)
        {
            return expected.IsError == actual.IsError ? null : expected.IsError ? "only Redis gives an error" : "only AkkaKv gives an error";
        }

        if (actual.Items is not [{ Kind: RespKind.Integer }, ..])
        {
            return "the reply has another shape";
        }

        bool isSearch = Is(command[0], "FT.SEARCH");
        (int expectedTotal, int actualTotal) = (TotalOf(expected), TotalOf(actual));
        if (isSearch && expectedTotal != actualTotal)
        {
            return actualTotal > expectedTotal ? "AkkaKv finds more documents" : "AkkaKv finds fewer documents";
        }

        (List<ComparedResultRow> wanted, List<ComparedResultRow> found) = (RowsOf(command, expected), RowsOf(command, actual));
        if (wanted.Count != found.Count)
        {
            return "the number of rows differs";
        }

        string[]? sortNames = SortNamesOf(command);
        if (isSearch && sortNames is null && wanted.Count < expectedTotal)
        {
            found = RowsOf(command, ask([.. command, "LIMIT", "0", expected.Items[0].Text]));
        }

        List<ComparedResultRow> unpaired = [.. found];
        foreach (ComparedResultRow row in wanted)
        {
            int partner = unpaired.FindIndex(row.Matches);
            if (partner < 0)
            {
                return !isSearch ? "a row differs" : unpaired.Exists(other => other.Head == row.Head)
                    ? "the fields of a row differ"
                    : "a key or sort key differs";
            }

            unpaired.RemoveAt(partner);
        }

        bool isInOrder = sortNames is null || wanted.Zip(found).All(pair => pair.First.Matches(pair.Second) || pair.First.TiesWith(pair.Second, sortNames));
        return isInOrder ? null : "the order of rows differs";
    }

    private static bool Is(string argument, string word) => argument.Equals(word, StringComparison.OrdinalIgnoreCase);

    private static bool Has(string[] command, string option) => command.Skip(3).Any(argument => Is(argument, option));

    private static int TotalOf(RecordedReply reply) => int.Parse(reply.Items[0].Text, CultureInfo.InvariantCulture);

    private static string[]? SortNamesOf(string[] command)
    {
        int at = Array.FindLastIndex(command, argument => Is(argument, "SORTBY"));
        if (at < 3)
        {
            return null;
        }

        return Is(command[0], "FT.SEARCH")
            ? [command[at + 1]]
            : [.. command.Skip(at + 2).Take(int.Parse(command[at + 1], CultureInfo.InvariantCulture)).Where(name => name.StartsWith('@'))
                .Select(name => name[1..])];
    }

    private static List<ComparedResultRow> RowsOf(string[] command, RecordedReply reply)
    {
        int headItems = !Is(command[0], "FT.SEARCH") ? 0 : 1 + (Has(command, "WITHSCORES") ? 1 : 0) + (Has(command, "WITHSORTKEYS") ? 1 : 0);
        return [.. reply.Items.Skip(1).Chunk(headItems + (Has(command, "NOCONTENT") ? 0 : 1)).Select(items => new ComparedResultRow(
            string.Join(' ', items.Take(headItems)),
            [.. items.Skip(headItems).SelectMany(fields => fields.Items).Chunk(2).OrderBy(field => field[0].Text, StringComparer.Ordinal)]))];
    }

    private static bool AreEqual(RecordedReply[] left, RecordedReply[] right)
    {
        if (left is not [var name, var value] || right is not [var otherName, var other] || name.Text != otherName.Text || value.Kind != other.Kind)
        {
            return false;
        }

        if (value.Kind == RespKind.Array)
        {
            return value.Items.Select(item => item.ToString()).Order().SequenceEqual(other.Items.Select(item => item.ToString()).Order());
        }

        bool isDistance = name.Text.StartsWith("__", StringComparison.Ordinal) && name.Text.EndsWith("_score", StringComparison.Ordinal);
        return value.Text == other.Text
            || (isDistance && double.TryParse(value.Text, CultureInfo.InvariantCulture, out double a)
                && double.TryParse(other.Text, CultureInfo.InvariantCulture, out double b)
                && Math.Abs(a - b) <= DistanceTolerance * Math.Max(1, Math.Abs(a)));
    }

    /// <param name="Head">The search result's key, score and sort key, as one text.</param>
    /// <param name="Fields">The search result's fields as name-value pairs, sorted by name.</param>
    private sealed record ComparedResultRow(string Head, RecordedReply[][] Fields)
    {
        public bool Matches(ComparedResultRow other) =>
            Head == other.Head && Fields.Length == other.Fields.Length && Fields.Zip(other.Fields).All(pair => AreEqual(pair.First, pair.Second));

        public bool TiesWith(ComparedResultRow other, string[] names) =>
            names.All(name => Find(name) is { } field && other.Find(name) is { } otherField && AreEqual(field, otherField));

        private RecordedReply[]? Find(string name) => Array.Find(Fields, field => field[0].Text == name);
    }
}
