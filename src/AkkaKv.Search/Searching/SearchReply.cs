using AkkaKv.Protocol;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Matching;

namespace AkkaKv.Search.Searching;

/// <summary>The reply of FT.SEARCH. In RESP2 it is one flat array that starts with the total, in RESP3 a map with a map for each row.</summary>
internal static class SearchReply
{
    private const int FieldUnits = 2;

    public static IEnumerable<WorkYieldPoint> Write(ReplyWriter reply, SearchPlan plan, long total, List<ResultRow> rows)
    {
        var meter = new QueryYieldCounter();
        bool hasMaps = reply.RespVersion >= 3;
        int itemsOfRow = 1 + (plan.WithScores ? 1 : 0) + (plan.WithPayloads ? 1 : 0) + (plan.WithSortKeys ? 1 : 0) + (plan.WithContent ? 1 : 0);
        if (hasMaps)
        {
            reply.Literal("%5\r\n+attributes\r\n*0\r\n+format\r\n+STRING\r\n+results\r\n"u8);
            reply.Array(rows.Count);
        }
        else
        {
            reply.Array(1 + ((long)rows.Count * itemsOfRow));
            reply.Integer(total);
        }

        foreach (ResultRow row in rows)
        {
            if (hasMaps)
            {
                reply.Map(itemsOfRow + 1);
            }

            var content = new PartialResultReader(row.Content);
            long lengthBefore = reply.Output.Length;
            WriteHead(reply, plan, row, content);
            meter.AddBytes(reply.Output.Length - lengthBefore);
            if (plan.WithContent)
            {
                Label(reply, "extra_attributes"u8);
                int count = content.ReadCount();
                reply.Map(count);
                for (int i = 0; i < count; i++)
                {
                    meter.AddBytes(WriteField(reply, content));
                    if (meter.EndsStep(FieldUnits))
                    {
                        yield return default;
                    }
                }

                content.ExpectEnd();
            }

            if (hasMaps)
            {
                reply.Literal("+values\r\n*0\r\n"u8);
            }

            if (meter.EndsStep(FieldUnits * itemsOfRow))
            {
                yield return default;
            }
        }

        if (hasMaps)
        {
            reply.SimpleString("total_results"u8);
            reply.Integer(total);
            reply.Literal("+warning\r\n*0\r\n"u8);
        }
    }

    private static void WriteHead(ReplyWriter reply, SearchPlan plan, ResultRow row, PartialResultReader content)
    {
        Label(reply, "id"u8);
        reply.Bulk(row.Key.Span);
        if (plan.WithScores)
        {
            Label(reply, "score"u8);
            reply.Literal(plan.ExplainsScores ? "*2\r\n"u8 : []);
            reply.Double(row.Score);
        }

        if (plan.ExplainsScores)
        {
            ScoreExplanation.Unpack(content, reply);
        }

        if (plan.WithPayloads)
        {
            Label(reply, "payload"u8);
            WriteValue(reply, content);
        }

        if (plan.WithSortKeys)
        {
            Label(reply, "sortkey"u8);
            if (row.SortKey.IsEmpty)
            {
                reply.NullBulk();
            }
            else
            {
                reply.Bulk(row.SortKey.Span);
            }
        }
    }

    /// <summary>Writes one returned field to the reply, and returns its size in bytes.</summary>
    private static long WriteField(ReplyWriter reply, PartialResultReader content)
    {
        ReadOnlySpan<byte> name = content.ReadBytes().Span;
        reply.Bulk(name);
        return name.Length + WriteValue(reply, content);
    }

    private static long WriteValue(ReplyWriter reply, PartialResultReader content)
    {
        if (content.ReadCount() == 0)
        {
            reply.NullBulk();
            return 0;
        }

        ReadOnlySpan<byte> value = content.ReadBytes().Span;
        reply.Bulk(value);
        return value.Length;
    }

    private static void Label(ReplyWriter reply, ReadOnlySpan<byte> name)
    {
        if (reply.RespVersion >= 3)
        {
            reply.SimpleString(name);
        }
    }
}
