using System.Text;
using System.Text.Json;
using AkkaKv.Node.Cluster;
using AkkaKv.Sentinel;
using AkkaKv.Slots;

namespace AkkaKv.Node.Operations;

/// <summary>Writes what one sentinel sees as the JSON that the page reads. Nothing secret is in it.</summary>
internal static class SentinelViewWriter
{
    /// <summary>Failovers of each master that are shown.</summary>
    private const int FailoversMax = 10;

    /// <summary>The sentinel's view.</summary>
    /// <param name="sentinel">What it says.</param>
    /// <param name="now">The time, from which those of failovers are counted back.</param>
    public static SentinelView Write(SentinelReport sentinel, DateTimeOffset now)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream))
        {
            json.WriteStartObject();
            json.WriteStartArray("masters");
            foreach (var master in sentinel.Masters)
                WriteMaster(json, master, sentinel.Slots, now);
            json.WriteEndArray();
            json.WriteStartArray("events");
            foreach (var happened in sentinel.Events)
            {
                json.WriteStartObject();
                json.WriteNumber("at", happened.At.ToUnixTimeMilliseconds());
                json.WriteString("name", happened.Channel);
                json.WriteString("text", happened.Message);
                json.WriteEndObject();
            }
            json.WriteEndArray();
            json.WriteEndObject();
        }
        return new SentinelView(Encoding.UTF8.GetString(stream.GetBuffer(), 0, (int)stream.Length));
    }

    private static void WriteMaster(Utf8JsonWriter json, MasterReport master, SlotMap? slots, DateTimeOffset now)
    {
        json.WriteStartObject();
        json.WriteString("name", master.Name);
        if (slots is not null)
            json.WriteString("slots", string.Join(' ', slots.RangesOf(master.Name)));
        json.WriteString("status", master.Status);
        json.WriteString("address", master.Address.ToString());
        json.WriteNumber("epoch", master.ConfigEpoch);
        json.WriteNumber("quorum", master.Quorum);
        json.WriteString("quorumProblem", master.QuorumProblem);
        json.WriteNumber("dataNodesCounting", master.DataNodesCounting);
        json.WriteStartArray("nodes");
        foreach (var node in master.Instances)
        {
            json.WriteStartObject();
            json.WriteString("address", node.Address.ToString());
            json.WriteBoolean("isMaster", node.Address == master.Address);
            json.WriteString("state", node.IsDown ? "down" : node.IsInStep ? "ok" : "behind");
            json.WriteNumber("offset", node.Offset);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.WriteStartArray("sentinels");
        foreach (var sentinel in master.Sentinels)
        {
            json.WriteStartObject();
            json.WriteString("address", sentinel.Address.ToString());
            json.WriteBoolean("isDown", sentinel.IsDown);
            json.WriteBoolean("seesMasterDown", sentinel.SeesMasterDown);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.WriteStartArray("failovers");
        foreach (var failover in master.Failovers.Take(FailoversMax))
            WriteFailover(json, failover, now);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void WriteFailover(Utf8JsonWriter json, FailoverReport failover, DateTimeOffset now)
    {
        json.WriteStartObject();
        json.WriteNumber("epoch", failover.Epoch);
        json.WriteString("from", failover.From.ToString());
        json.WriteString("to", failover.To?.ToString());
        json.WriteBoolean("isManual", failover.Manual);
        json.WriteString("outcome", failover.Outcome);
        json.WriteNumber("at", now.ToUnixTimeMilliseconds() - failover.BeganMsAgo);
        json.WriteStartArray("steps");
        foreach (var (name, ms) in failover.Steps)
        {
            json.WriteStartObject();
            json.WriteString("name", name);
            json.WriteNumber("ms", ms);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.WriteEndObject();
    }
}
