using System.Buffers;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;

namespace AkkaKv.Search.Searching;

/// <summary>Writes and merges the shards' partial results for FT.SEARCH. Each has the shard's total and its best rows with their fields.</summary>
internal static class SearchPartialResults
{
    // The format version of partial results, so that servers with different formats refuse each other's results.
    private const int Layout = 1;
    private const int RowUnits = 8;

    public static IEnumerable<WorkYieldPoint> Write(IBufferWriter<byte> part, long total, List<ResultRow> rows)
    {
        var meter = new QueryYieldCounter();
        part.WriteCount(Layout);
        part.WriteCount((int)total);
        part.WriteCount(rows.Count);
        foreach (ResultRow row in rows)
        {
            part.WriteBytes(row.Key.Span);
            part.WriteDouble(row.Score);
            part.WriteDouble(row.Nearness);
            part.WriteCount((int)row.Kind);
            part.WriteDouble(row.Number);
            part.WriteBytes(row.Text.Span);
            part.WriteBytes(row.SortKey.Span);
            part.WriteBytes(row.Content.Span);
            meter.AddBytes(row.Bytes);
            if (meter.EndsStep(RowUnits))
            {
                yield return default;
            }
        }
    }

    public static IEnumerable<WorkYieldPoint> Merge(IReadOnlyList<ReadOnlyMemory<byte>> parts, SearchPlan plan, QueryExecutionContext scope)
    {
        var meter = new QueryYieldCounter();
        var order = new ResultOrder(plan, meter);
        List<ResultRow> rows = [];
        long total = 0;
        foreach (ReadOnlyMemory<byte> part in parts)
        {
            var reader = new PartialResultReader(part);
            PartialResultReader.Expect(reader.ReadCount() == Layout);
            int matches = reader.ReadCount();
            int count = reader.ReadCount();
            PartialResultReader.Expect(count <= matches && count <= plan.RowsPerShard);
            total += matches;
            for (int i = 0; i < count; i++)
            {
                rows.Add(ReadRow(reader));
                if (meter.EndsStep(RowUnits))
                {
                    yield return default;
                }
            }

            reader.ExpectEnd();
        }

        if (plan.Query.Nearest is { Count: int k })
        {
            foreach (WorkYieldPoint step in IncrementalSort.Sort(rows, order.CompareDistance, meter))
            {
                yield return step;
            }

            total = Math.Min(total, k);
            KeepRange(rows, 0, k);
        }

        foreach (WorkYieldPoint step in IncrementalSort.Sort(rows, order.Compare, meter))
        {
            yield return step;
        }

        KeepRange(rows, plan.Offset, plan.Count);
        long bytes = 0;
        foreach (ResultRow row in rows)
        {
            SearchLimits.CheckResultBytes(bytes += row.Bytes);
            if (meter.EndsStep())
            {
                yield return default;
            }
        }

        foreach (WorkYieldPoint step in SearchReply.Write(scope.Reply, plan, total, rows))
        {
            yield return step;
        }
    }

    private static ResultRow ReadRow(PartialResultReader reader) => new()
    {
        Key = reader.ReadBytes(),
        Score = reader.ReadDouble(),
        Nearness = reader.ReadDouble(),
        Kind = ReadKind(reader),
        Number = reader.ReadDouble(),
        Text = reader.ReadBytes(),
        SortKey = reader.ReadBytes(),
        Content = reader.ReadBytes(),
    };

    private static FieldValueKind ReadKind(PartialResultReader reader)
    {
        int kind = reader.ReadCount();
        PartialResultReader.Expect(kind is (int)FieldValueKind.Missing or (int)FieldValueKind.Number or (int)FieldValueKind.Text);
        return (FieldValueKind)kind;
    }

    private static void KeepRange(List<ResultRow> rows, int offset, int count)
    {
        int end = (int)Math.Min((long)offset + count, rows.Count);
        rows.RemoveRange(end, rows.Count - end);
        rows.RemoveRange(0, Math.Min(offset, end));
    }
}
