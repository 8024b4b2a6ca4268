using AkkaKv.Protocol;
using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation;

/// <summary>The finished rows of an aggregation, and how they are written: all at once, or in the batches of a cursor.</summary>
/// <param name="pipeline">The pipeline that produced the rows.</param>
/// <param name="rows">The finished rows in reply order.</param>
/// <param name="total">The number of results before any LIMIT.</param>
/// <param name="isCounted">
/// Whether Redis would know the total number of results before it starts replying to this aggregation. If not, Redis streams the rows and reports as the total
/// the number of rows seen so far, which in RESP2 is at most 1.
/// </param>
/// <param name="budget">The budget in which the reply takes the place of the rows as they are written; null if a cursor keeps the rows.</param>
internal sealed class AggregateResult(AggregationPipeline pipeline, RowSorter rows, long total, bool isCounted, AggregationBudget? budget)
{
    private const int ValueUnits = 4;

    private readonly PipelineOutput[] _outputs = pipeline.Outputs;
    private readonly int _width = pipeline.Stages[^1].Width;

    public int Count => rows.Count;

    public long Bytes { get; } = rows.Bytes + pipeline.Outputs.Sum(output => (output.Name?.Length ?? 0) + AggregationBudget.ArrayOverheadBytes);

    /// <summary>Writes the aggregation's result rows from <paramref name="start"/> up to <paramref name="end"/> as one reply.</summary>
    public IEnumerable<WorkYieldPoint> Write(ReplyWriter reply, int start, int end)
    {
        bool hasMaps = reply.RespVersion >= 3;
        long reported = isCounted ? (start == 0 ? total : 0) : !hasMaps ? Math.Min(total, 1) : end - start == Count ? total : end - start;
        if (hasMaps)
        {
            reply.Literal("%5\r\n+attributes\r\n*0\r\n+format\r\n+STRING\r\n+results\r\n"u8);
            reply.Array(end - start);
        }
        else
        {
            reply.Array(1 + end - start);
            reply.Integer(reported);
        }

        foreach (WorkYieldPoint step in WriteRows(reply, start, end, isWrapped: hasMaps))
        {
            yield return step;
        }

        if (hasMaps)
        {
            reply.SimpleString("total_results"u8);
            reply.Integer(reported);
            reply.Literal("+warning\r\n*0\r\n"u8);
        }
    }

    /// <summary>Writes rows as maps. A wrapped one lies in the map that FT.AGGREGATE has for each row in RESP3.</summary>
    public IEnumerable<WorkYieldPoint> WriteRows(ReplyWriter reply, int start, int end, bool isWrapped)
    {
        long lengthBefore = reply.Output.Length;
        var meter = new QueryYieldCounter();
        var row = new ExpressionValue[_width];
        for (int position = start; position < end; position++)
        {
            rows.Read(position, row);
            long rowStart = reply.Output.Length;
            long properties = CountProperties(row, out long valueBytes);
            if (budget is not null)
            {
                rows.Drop(position);
                budget.Take(valueBytes);
            }

            reply.Literal(isWrapped ? "%2\r\n+extra_attributes\r\n"u8 : []);
            reply.Map(properties);
            foreach (PipelineOutput output in _outputs)
            {
                ExpressionValue value = row[output.Column];
                if (value.Kind != ExpressionValueKind.Missing && output.Name is not null)
                {
                    meter.AddBytes(output.Name.Length);
                    reply.Bulk(output.Name);
                    WriteValue(reply, value, meter);
                }

                ExpressionValueReader items = value.Kind == ExpressionValueKind.List ? value.Items : default;
                for (int i = 0; value.Kind == ExpressionValueKind.List && i < value.Number; i++)
                {
                    WriteValue(reply, items.ReadItem(), meter);
                    if (meter.EndsStep())
                    {
                        yield return default;
                    }
                }
            }

            reply.Literal(isWrapped ? "+values\r\n*0\r\n"u8 : []);
            AggregateLimits.CheckQueryBytes(reply.Output.Length - lengthBefore);
            budget?.Take(reply.Output.Length - rowStart - valueBytes);
            if (meter.EndsStep(_width))
            {
                yield return default;
            }
        }
    }

    /// <summary>Writes a result value to the reply. For a list, writes only the array header.</summary>
    private static void WriteValue(ReplyWriter reply, in ExpressionValue value, QueryYieldCounter meter)
    {
        meter.Add(ValueUnits);
        switch (value.Kind)
        {
            case ExpressionValueKind.Number:
                Span<byte> digits = stackalloc byte[SearchNumberFormat.LengthMax];
                reply.Bulk(digits[..SearchNumberFormat.Format(value.Number, digits)]);
                break;
            case ExpressionValueKind.Text:
                meter.AddBytes(value.Length);
                reply.Bulk(value.Bytes);
                break;
            case ExpressionValueKind.List:
                reply.Array((long)value.Number);
                break;
            default:
                reply.NullBulk();
                break;
        }
    }

    private long CountProperties(ExpressionValue[] row, out long bytes)
    {
        long properties = 0;
        bytes = 0;
        foreach (PipelineOutput output in _outputs)
        {
            ExpressionValue value = row[output.Column];
            bytes += value.Length;
            properties += value.Kind == ExpressionValueKind.Missing ? 0
                : output.Name is not null ? 1
                : value.Kind == ExpressionValueKind.List && value.Number % 2 == 0 ? (long)value.Number / 2
                : throw ExpressionValueReader.Damaged();
        }

        // Check the row's size as it is written: several output names may refer to the same column, whose value then counts once for each name.
        AggregateLimits.CheckRowBytes(bytes);
        return properties;
    }
}
