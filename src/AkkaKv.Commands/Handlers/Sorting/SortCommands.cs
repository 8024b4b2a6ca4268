using AkkaKv.Commands.Handlers.Lists;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Scripts;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>SORT and SORT_RO: sort the elements of a list, set or sorted set, and return them or the values that GET patterns find.</summary>
/// <remarks>
/// A compact sorted set stays compact, whereas Redis converts it even for SORT_RO. A number beyond a double's range does not make later calls fail, as it does
/// in Redis 7.0.15.
/// </remarks>
internal sealed class SortCommands(ScriptAttempt attempt)
{
    /// <summary>SORT; see <see cref="SortRequest"/>.</summary>
    public void Sort(CommandContext context) => Run(context, mayStore: true);

    /// <summary>SORT_RO: the read-only form of SORT, which does not accept STORE.</summary>
    public void SortReadOnly(CommandContext context) => Run(context, mayStore: false);

    private void Run(CommandContext context, bool mayStore)
    {
        if (SortRequest.TryRead(context, mayStore, attempt.Tentative) is not { } request)
        {
            return;
        }

        KeyValueEntry entry = context.LookupRead(context.Args[1]);
        if (entry.Exists && !SortInputCollector.IsSortable(entry.Type))
        {
            context.Reply.Error(CommonErrorReplies.WrongType);
            return;
        }

        var buffer = new SortBuffer();
        if (entry.Exists)
        {
            request.ForceDeterministicOrder(entry.Type, context.IsInScript);
        }

        SortItem[] items = SortInputCollector.Read(context, entry, request, buffer, out (int First, int Count) window);
        bool hasOddWeight = false;
        if (!request.IsUnsorted)
        {
            if (!TryWeigh(context, request, items, buffer, ref hasOddWeight))
            {
                context.Reply.Error("ERR One or more scores can't be converted into double"u8);
                return;
            }

            // The window's two neighbours are kept for the check for ties.
            int first = Math.Max(window.First - 1, 0);
            items = new SortOrder(request, items).Take(first, Math.Min(window.First + window.Count + 1, items.Length));
            window.First -= first;
        }

        ReadOnlySpan<SortItem> wanted = items.AsSpan(window.First, window.Count);
        if (request.Target > 0)
        {
            bool sendsResult = hasOddWeight || SortPropagation.HasTie(request, items, window) || SortPropagation.MayReadExpiringField(context, request);

            // The target of a slot move lacks the keys that the patterns name, and a replica may not know yet that its shard has them all.
            sendsResult |= context.Cluster is not null && (request.WeightPattern > 0 || request.Gets.Count > 0);
            Store(context, request, wanted, buffer, sendsResult);
        }
        else
        {
            Answer(context, request, wanted);
        }
    }

    /// <summary>Looks up each element's sort weight. Returns false if a weight is not a number.</summary>
    private static bool TryWeigh(CommandContext context, SortRequest request, SortItem[] items, SortBuffer buffer, ref bool hasOddWeight)
    {
        if (request.IsAlphabetic && request.WeightPattern == 0)
        {
            return true;
        }

        // Redis 8 rejects SORT weights that are empty or begin with a space. A SORT from the replication stream must still accept them, because an older master
        // may have accepted them.
        bool isStrict = context.Settings.RepliesAsRedis8 && !context.IsReplicated;
        bool allAreNumbers = true;
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        for (int i = 0; i < items.Length; i++)
        {
            scoped ReadOnlySpan<byte> weight = items[i].Text.Bytes;
            if (request.WeightPattern > 0)
            {
                if (!SortPattern.TryFind(context, request.Run, context.Args[request.WeightPattern], weight, out CollectionElement found))
                {
                    continue;
                }

                weight = found.AsBytes(scratch);
            }

            if (request.IsAlphabetic)
            {
                items[i] = items[i] with { Weight = buffer.Add(weight) };
                continue;
            }

            allAreNumbers &= isStrict ? DoubleReader.TryParse(weight, out double score) : DoubleReader.TryParseWeight(weight, out score);
            hasOddWeight |= request.Target > 0 && SortPropagation.IsNonPortable(weight, score);
            items[i] = items[i] with { Score = score };
        }

        return allAreNumbers;
    }

    private static void Answer(CommandContext context, SortRequest request, ReadOnlySpan<SortItem> wanted)
    {
        context.Reply.Array((long)wanted.Length * Math.Max(request.Gets.Count, 1));
        foreach (SortItem item in wanted)
        {
            if (request.Gets.Count == 0)
            {
                context.Reply.Bulk(item.Text.Bytes);
            }

            foreach (int pattern in request.Gets)
            {
                if (SortPattern.TryFind(context, request.Run, context.Args[pattern], item.Text.Bytes, out CollectionElement value))
                {
                    context.Reply.Bulk(value);
                }
                else
                {
                    context.Reply.NullBulk();
                }
            }
        }
    }

    /// <summary>
    /// Stores SORT's result as a list, with an empty string where a GET pattern finds nothing. All GET lookups are done before the write, because they may read
    /// the destination key.
    /// </summary>
    private static void Store(CommandContext context, SortRequest request, ReadOnlySpan<SortItem> wanted, SortBuffer buffer, bool sendsResult)
    {
        ReadOnlySpan<byte> target = context.Args[request.Target];
        var results = new List<SortBufferSlice>(wanted.Length * Math.Max(request.Gets.Count, 1));
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (SortItem item in wanted)
        {
            if (request.Gets.Count == 0)
            {
                results.Add(item.Text);
            }

            foreach (int pattern in request.Gets)
            {
                bool found = SortPattern.TryFind(context, request.Run, context.Args[pattern], item.Text.Bytes, out CollectionElement value);
                results.Add(buffer.Add(found ? value.AsBytes(scratch) : default));
            }
        }

        if (results.Count == 0)
        {
            if (context.Database.Remove(target))
            {
                context.SignalModified(target);
                context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, target);
            }
        }
        else
        {
            if (context.LookupWrite(target).Exists)
            {
                context.Database.RemoveToReplace(target);
            }

            ListEditor list = context.OpenList(target, default);
            foreach (SortBufferSlice result in results)
            {
                list.PushLast(result.Bytes);
            }

            context.SignalModified(target);
            context.SignalChanged(results.Count - 1);
            context.NotifyKeyspaceEvent(KeyspaceEvents.List, "sortstore"u8, target);
        }

        if (sendsResult && context.Changes > 0)
        {
            SortPropagation.PropagateResult(context, target, results);
        }

        context.Reply.Integer(results.Count);
    }
}
