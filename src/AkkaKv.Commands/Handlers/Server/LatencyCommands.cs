using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>The LATENCY subcommands.</summary>
internal sealed class LatencyCommands(LatencyMonitor latencyMonitor, LatencyDoctor latencyDoctor)
{
    /// <summary>LATENCY LATEST: the latest and the longest sample of each event.</summary>
    public void Latest(CommandContext context)
    {
        IReadOnlyCollection<LatencyEvent> events = latencyMonitor.Events;
        context.Reply.Array(events.Count);
        foreach (LatencyEvent happened in events)
        {
            context.Reply.Array(4);
            context.Reply.Bulk(happened.Name);
            context.Reply.Integer(happened.Samples[^1].TimeSeconds);
            context.Reply.Integer(happened.Samples[^1].Milliseconds);
            context.Reply.Integer(happened.LongestMs);
        }
    }

    /// <summary>LATENCY HISTORY event: its samples; none if it has not occurred.</summary>
    public void History(CommandContext context)
    {
        IReadOnlyList<(long TimeSeconds, long Milliseconds)> samples = Find(context)?.Samples ?? [];
        context.Reply.Array(samples.Count);
        foreach ((long time, long milliseconds) in samples)
        {
            context.Reply.Array(2);
            context.Reply.Integer(time);
            context.Reply.Integer(milliseconds);
        }
    }

    /// <summary>LATENCY RESET [event …]: how many events were forgotten.</summary>
    public void Reset(CommandContext context)
    {
        if (context.Args.Count == 2)
        {
            context.Reply.Integer(latencyMonitor.ForgetAll());
            return;
        }

        long forgotten = 0;
        for (int i = 2; i < context.Args.Count; i++)
        {
            forgotten += latencyMonitor.Forget(Encoding.Latin1.GetString(context.Args[i])) ? 1 : 0;
        }

        context.Reply.Integer(forgotten);
    }

    /// <summary>LATENCY GRAPH event: its samples as a drawing.</summary>
    public void Graph(CommandContext context)
    {
        if (Find(context) is not { } happened)
        {
            context.Reply.Error($"ERR No samples available for event '{Encoding.Latin1.GetString(context.Args[2])}'");
            return;
        }

        context.Reply.Verbatim(Encoding.ASCII.GetBytes(LatencyGraph.Draw(happened, context.NowMs)), "txt"u8);
    }

    /// <summary>LATENCY DOCTOR: a readable report on slow events.</summary>
    public void Doctor(CommandContext context) =>
        context.Reply.Verbatim(Encoding.ASCII.GetBytes(latencyDoctor.Report(context)), "txt"u8);

    /// <summary>LATENCY HISTOGRAM [command …]: how run times are distributed; without names, of all commands that have run.</summary>
    public static void Histogram(CommandContext context)
    {
        var chosen = new List<CommandRow>();
        if (context.Args.Count == 2)
        {
            chosen.AddRange(context.Session.Commands.RowsAndSubcommands);
        }

        for (int i = 2; i < context.Args.Count; i++)
        {
            if (FindRow(context.Session.Commands, context.Args[i]) is { } row)
            {
                chosen.Add(row);
                chosen.AddRange(row.Subcommands);
            }
        }

        chosen.RemoveAll(row => context.Statistics.HistogramOf(row) is null);
        ReplyWriter reply = context.Reply;
        reply.Map(chosen.Count);
        foreach (CommandRow row in chosen)
        {
            LatencyHistogram histogram = context.Statistics.HistogramOf(row)!;
            reply.Bulk(row.FullName);
            reply.Map(2);
            reply.Field("calls"u8, histogram.Count);
            reply.Bulk("histogram_usec"u8);
            (long Microseconds, long Count)[] marks = [.. histogram.Cumulative()];
            reply.Map(marks.Length);
            foreach ((long microseconds, long count) in marks)
            {
                reply.Integer(microseconds);
                reply.Integer(count);
            }
        }
    }

    private static CommandRow? FindRow(CommandTable table, ReadOnlySpan<byte> name)
    {
        int bar = name.IndexOf((byte)'|');
        return bar < 0 ? table.Find(name) : table.Find(name[..bar])?.FindSubcommand(name[(bar + 1)..]);
    }

    private LatencyEvent? Find(CommandContext context) => latencyMonitor.Find(Encoding.Latin1.GetString(context.Args[2]));
}
