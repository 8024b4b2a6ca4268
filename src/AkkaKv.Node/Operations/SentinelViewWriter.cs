using System.Text;
using System.Text.Json;
using AkkaKv.Cluster;

namespace AkkaKv.Node.Operations;

/// <summary>Writes one sentinel's view as the JSON of <c>/topology</c>.</summary>
internal static class SentinelViewWriter
{
    /// <summary>The maximum number of failovers that <c>/topology</c> lists for each master.</summary>
    private const int FailoversMax = 10;

    /// <summary>Serialises a sentinel's view of the cluster as JSON.</summary>
    public static SentinelViewResponse Write(SentinelOutlook sentinel)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream))
        {
            json.WriteStartObject();
            json.WriteStartArray("masters");
            foreach (var master in sentinel.Masters)
            {
                WriteMaster(json, master);
            }

            json.WriteEndArray();
            json.WriteStartArray("events");
            foreach (var happened in sentinel.Events)
            {
                json.WriteStartObject();
                json.WriteNumber("at", happened.AtUnixMs);
                json.WriteString("name", happened.Name);
                json.WriteString("text", happened.Text);
                json.WriteEndObject();
            }
            json.WriteEndArray();
            json.WriteEndObject();
        }
        return new SentinelViewResponse(Encoding.UTF8.GetString(stream.GetBuffer(), 0, (int)stream.Length));
    }

    private static void WriteMaster(Utf8JsonWriter json, MasterOutlook master)
    {
        json.WriteStartObject();
        json.WriteString("name", master.Name);
        if (master.Slots is not null)
        {
            json.WriteString("slots", master.Slots);
        }

        json.WriteString("status", master.Status);
        json.WriteString("address", master.Address);
        json.WriteNumber("epoch", master.Epoch);
        json.WriteNumber("quorum", master.Quorum);
        json.WriteString("quorumProblem", master.QuorumProblem);
        json.WriteNumber("dataNodesCounting", master.DataNodesCounting);
        json.WriteStartArray("nodes");
        foreach (var node in master.Nodes)
        {
            json.WriteStartObject();
            json.WriteString("address", node.Address);
            json.WriteBoolean("isMaster", node.IsMaster);
            json.WriteString("state", node.State);
            json.WriteNumber("offset", node.Offset);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.WriteStartArray("sentinels");
        foreach (var sentinel in master.Sentinels)
        {
            json.WriteStartObject();
            json.WriteString("address", sentinel.Address);
            json.WriteBoolean("isDown", sentinel.IsDown);
            json.WriteBoolean("seesMasterDown", sentinel.SeesMasterDown);
            json.WriteEndObject();
        }
        json.WriteEndArray();
        json.WriteStartArray("failovers");
        foreach (var failover in master.Failovers.Take(FailoversMax))
        {
            WriteFailover(json, failover);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void WriteFailover(Utf8JsonWriter json, FailoverOutlook failover)
    {
        json.WriteStartObject();
        json.WriteNumber("epoch", failover.Epoch);
        json.WriteString("from", failover.From);
        json.WriteString("to", failover.To);
        json.WriteBoolean("isManual", failover.IsManual);
        json.WriteString("outcome", failover.Outcome);
        json.WriteNumber("at", failover.AtUnixMs);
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
