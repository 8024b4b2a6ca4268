using System.Globalization;
using System.Text;
using AkkaKv.Engine.Statistics;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>LATENCY DOCTOR: each event with its statistics and the usual remedy.</summary>
internal sealed class LatencyDoctor(LatencyMonitor latencyMonitor)
{
    /// <summary>Builds the text of LATENCY DOCTOR's report.</summary>
    public string Report(CommandContext context)
    {
        if (context.Settings.LatencyMonitorThresholdMs == 0)
        {
            return "Latency monitoring is off. Turn it on with CONFIG SET latency-monitor-threshold <milliseconds>.\n";
        }

        IReadOnlyCollection<LatencyEvent> events = latencyMonitor.Events;
        if (events.Count == 0)
        {
            return string.Create(
                CultureInfo.InvariantCulture, $"Nothing took {context.Settings.LatencyMonitorThresholdMs} ms or longer since monitoring began.\n");
        }

        var text = new StringBuilder();
        foreach (LatencyEvent happened in events)
        {
            double average = happened.Samples.Average(sample => (double)sample.Milliseconds);
            long span = Math.Max(1, (happened.Samples[^1].TimeSeconds - happened.Samples[0].TimeSeconds) / happened.Samples.Count);
            text.Append(
                CultureInfo.InvariantCulture,
                $"{happened.Name}: {happened.Samples.Count} samples, {average:0.#} ms on average, about one every {span} s, "
                    + $"the longest {happened.LongestMs} ms.\n");
            text.Append("  ").Append(AdviceOn(happened.Name)).Append('\n');
        }

        return text.ToString();
    }

    private static string AdviceOn(string name) => name switch
    {
        LatencyMonitor.Command =>
            "Use SLOWLOG GET to find these commands. Replace those that read whole collections (KEYS, SMEMBERS, LRANGE, SORT) with scans or smaller ranges.",
        LatencyMonitor.FastCommand => "Constant-time commands are slow only if the machine is overloaded. Check its processor load, memory and swapping.",
        LatencyMonitor.ExpireCycle => "Many keys expire at the same moment. Add random jitter to their expiry times to spread the work.",
        _ => "Check the related INFO fields for details.",
    };
}
