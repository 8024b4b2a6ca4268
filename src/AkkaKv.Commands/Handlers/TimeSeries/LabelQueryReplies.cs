using System.Text;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Sorts and groups the matches of a label query, and writes its reply.</summary>
internal static class LabelQueryReplies
{
    public static void Write(ReplyWriter reply, LabelQuery query, List<SeriesMatch> matches)
    {
        matches.Sort(static (one, other) => one.Key.AsSpan().SequenceCompareTo(other.Key));
        if (query.Kind == LabelQueryKind.Keys)
        {
            reply.Set(matches.Count);
            matches.ForEach(match => reply.Bulk(match.Key));
        }
        else if (query.GroupLabel is { } label)
        {
            var groups = matches.GroupBy(match => ValueOf(match, label)).Where(group => group.Key is not null)
                .OrderBy(group => group.Key, StringComparer.Ordinal).ToList();
            reply.BeginNamedItems(groups.Count);
            groups.ForEach(group => WriteGroup(reply, query, Encoding.Latin1.GetBytes(group.Key!), [.. group]));
        }
        else
        {
            reply.BeginNamedItems(matches.Count);
            matches.ForEach(match => WriteSeries(reply, query, match));
        }
    }

    private static string? ValueOf(SeriesMatch match, byte[] label) =>
        new LabelSet(match.Labels).TryFind(label, out ReadOnlySpan<byte> value) ? Encoding.Latin1.GetString(value) : null;

    private static void WriteSeries(ReplyWriter reply, LabelQuery query, SeriesMatch match)
    {
        bool namesAggregators = reply.RespVersion != 2 && query.Kind != LabelQueryKind.Newest;
        reply.NamedItem(match.Key, fields: namesAggregators ? 3 : 2);
        WriteLabels(reply, query, new LabelSet(match.Labels));
        if (namesAggregators)
        {
            WriteList(reply, "aggregators"u8, query.Reader.Query.Aggregators.ConvertAll(NameOf));
        }

        if (query.Kind == LabelQueryKind.Newest)
        {
            reply.OneSample(match.Rows.Count == 0 ? null : new Sample(match.Rows.Times[0], match.Rows.Values[0]));
        }
        else
        {
            reply.Rows(match.Rows);
        }
    }

    /// <summary>RESP2 has no place for the reducer and the sources, so there they are labels.</summary>
    private static void WriteGroup(ReplyWriter reply, LabelQuery query, byte[] value, List<SeriesMatch> members)
    {
        List<byte[]> labels = [query.GroupLabel!, value];
        if (reply.RespVersion == 2)
        {
            byte[] sources = [.. members.SelectMany(member => member.Key.Prepend((byte)',')).Skip(1)];
            labels.AddRange([[.. "__reducer__"u8], NameOf(query.Reducer), [.. "__source__"u8], sources]);
        }

        byte[] packed = new byte[labels.Sum(text => LabelSet.SizeOf(text))];
        _ = labels.Aggregate(0, (position, text) => position + LabelSet.Write(text, packed.AsSpan(position)));
        reply.NamedItem((byte[])[.. query.GroupLabel!, (byte)'=', .. value], fields: reply.RespVersion == 2 ? 2 : 4);
        WriteLabels(reply, query, new LabelSet(packed));
        if (reply.RespVersion != 2)
        {
            WriteList(reply, "reducers"u8, [NameOf(query.Reducer)]);
            WriteList(reply, "sources"u8, members.ConvertAll(member => member.Key));
        }

        reply.Rows(Reduce(query, members));
    }

    /// <summary>Combines the values of each time in the order of the keys, so that rounding does not depend on the shards.</summary>
    private static SampleRows Reduce(LabelQuery query, List<SeriesMatch> members)
    {
        RangeQuery range = query.Reader.Query;
        SampleRowCursor[] cursors = [.. members.Select(member => new SampleRowCursor(member.Rows))];
        var waiting = new PriorityQueue<int, (long Order, int Member)>();
        List<int> current = [.. Enumerable.Range(0, members.Count)];
        var reduced = new SampleRows();
        while (reduced.Count < range.RowsMax)
        {
            foreach (int member in current)
            {
                if (cursors[member].MoveNext())
                {
                    waiting.Enqueue(member, (range.IsReverse ? ~cursors[member].Time : cursors[member].Time, member));
                }
            }

            if (!waiting.TryPeek(out int first, out _))
            {
                break;
            }

            (BucketState state, long time) = (default, cursors[first].Time);
            long repeats = range.RowsMax - reduced.Count - 1;
            current.Clear();
            while (waiting.TryPeek(out int member, out _) && cursors[member].Time == time)
            {
                state.Add(query.Reducer, new Sample(time, members[member].Rows.Values[cursors[member].Row]), time);
                repeats = Math.Min(repeats, cursors[member].RepeatsLeft);
                current.Add(waiting.Dequeue());
            }

            // While all of these members repeat their rows and no other member joins them, the result repeats too.
            if (repeats > 0 && waiting.TryPeek(out int other, out _))
            {
                repeats = Math.Min(repeats, (Math.Abs(cursors[other].Time - time) - 1) / range.Grid.DurationMs);
            }

            reduced.Add(new Sample(time, state.Count == 0 && query.Reducer == Aggregator.Sum ? double.NaN : state.Result(query.Reducer)));
            reduced.RepeatLast(repeats, cursors[first].StepMs);
            foreach (int member in current)
            {
                cursors[member].Skip(repeats);
            }
        }

        return reduced;
    }

    private static void WriteLabels(ReplyWriter reply, LabelQuery query, LabelSet labels)
    {
        if (query.ShowsAllLabels)
        {
            reply.Labels(labels);
            return;
        }

        reply.BeginNamedItems(query.SelectedLabels.Count);
        foreach (byte[] name in query.SelectedLabels)
        {
            bool isPresent = labels.TryFind(name, out ReadOnlySpan<byte> value);
            query.Budget.ChargeSelectedLabel((long)name.Length + value.Length);
            reply.NamedItem(name, fields: 1);
            if (isPresent)
            {
                reply.Bulk(value);
            }
            else
            {
                reply.NullBulk();
            }
        }
    }

    private static void WriteList(ReplyWriter reply, ReadOnlySpan<byte> name, List<byte[]> items)
    {
        reply.Map(1);
        reply.Bulk(name);
        reply.Array(items.Count);
        items.ForEach(item => reply.Bulk(item));
    }

    private static byte[] NameOf(Aggregator aggregator) => Encoding.ASCII.GetBytes(AggregatorNames.Of(aggregator));
}
