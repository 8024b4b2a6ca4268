using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>HOTKEYS STOP, RESET and GET.</summary>
/// <remarks>A report shows the first 1,024 bytes of a key.</remarks>
internal sealed class HotKeysCommands(CommandCallRecorder calls)
{
    private const int NanosecondsPerMicrosecond = 1000;

    public void Stop(CommandContext context)
    {
        if (calls.HotKeys is { } hot && hot.IsActive(context.NowMs))
        {
            hot.Stop(context.NowMs);
            context.Reply.Ok();
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    public void Reset(CommandContext context)
    {
        if (calls.HotKeys?.IsActive(context.NowMs) == true)
        {
            context.Reply.Error("ERR hotkey tracking session in progress, stop tracking first"u8);
            return;
        }

        calls.HotKeys = null;
        context.Reply.Ok();
    }

    /// <summary>
    /// Implements HOTKEYS GET. The reply is an array that holds this node's report, so that a router can concatenate the replies of all shards.
    /// </summary>
    public void Get(CommandContext context)
    {
        ReplyWriter reply = context.Reply;
        if (calls.HotKeys is not { } hot)
        {
            reply.NullBulk();
            return;
        }

        bool isActive = hot.IsActive(context.NowMs);
        List<(string Name, long Value)> totals = Totals(hot, context.NowMs);
        reply.Array(1);
        reply.Map(3 + totals.Count + (hot.ByTime is null ? 0 : 1) + (hot.ByBytes is null ? 0 : 1));
        reply.Field("tracking-active"u8, isActive ? 1 : 0);
        reply.Field("sample-ratio"u8, hot.Options.SampleRatio);
        reply.Bulk("selected-slots"u8);
        WriteSlots(context, hot.Options);
        foreach ((string name, long value) in totals)
        {
            reply.Bulk(name);
            reply.Integer(value);
        }

        WriteKeys(reply, "by-cpu-time-us"u8, hot.ByTime, hot.Options.Count, NanosecondsPerMicrosecond);
        WriteKeys(reply, "by-net-bytes"u8, hot.ByBytes, hot.Options.Count, unit: 1);
    }

    private static List<(string Name, long Value)> Totals(HotKeys hot, long nowMs)
    {
        List<(string Name, HotKeysCostTotals Total)> scopes = [("all-commands-all-slots", hot.All)];
        if (hot.Options.Slots is not null)
        {
            scopes.Insert(0, ("all-commands-selected-slots", hot.Selected));
            if (hot.Options.SampleRatio > 1)
            {
                scopes.Insert(0, ("sampled-commands-selected-slots", hot.Sampled));
            }
        }

        List<(string Name, long Value)> totals =
        [
            .. scopes.Select(scope => (scope.Name + "-us", scope.Total.Nanoseconds / NanosecondsPerMicrosecond)),
            .. scopes.Select(scope => ("net-bytes-" + scope.Name, scope.Total.Bytes)),
            ("collection-start-time-unix-ms", hot.StartedAtMs),
            ("collection-duration-ms", hot.ElapsedMs(nowMs)),
        ];
        if (hot.ByTime is not null)
        {
            (long userMs, long systemMs) = hot.ProcessorTime;
            totals.Add(("total-cpu-time-user-ms", userMs));
            totals.Add(("total-cpu-time-sys-ms", systemMs));
        }

        if (hot.ByBytes is not null)
        {
            totals.Add(("total-net-bytes", hot.All.Bytes));
        }

        return totals;
    }

    /// <summary>
    /// Writes the slot ranges that a HOTKEYS report covers. Without a SLOTS option these are the shard's own slots, so that a client behind a router can tell
    /// which shard sent the report.
    /// </summary>
    private static void WriteSlots(CommandContext context, HotKeysOptions options)
    {
        List<SlotRange> ranges = SlotRange.Join(Enumerable.Range(0, KeySlot.Count)
            .Where(slot => options.Slots?[slot] ?? context.Cluster?.Owns(slot) ?? true)
            .Select(slot => new SlotRange(slot, slot)));
        context.Reply.Array(ranges.Count);
        foreach (SlotRange range in ranges)
        {
            context.Reply.Array(Math.Min(range.Count, 2));
            context.Reply.Integer(range.First);
            if (range.Count > 1)
            {
                context.Reply.Integer(range.Last);
            }
        }
    }

    private static void WriteKeys(ReplyWriter reply, ReadOnlySpan<byte> name, HeavyKeySketch? keys, int count, int unit)
    {
        if (keys is null)
        {
            return;
        }

        List<(ReadOnlyMemory<byte> Key, long Sum)> top = keys.Top(count);
        reply.Bulk(name);
        reply.Array(2 * top.Count);
        foreach ((ReadOnlyMemory<byte> key, long sum) in top)
        {
            reply.Bulk(key.Span);
            reply.Integer(sum / unit);
        }
    }
}
