using System.Text.Json;
using AkkaKv.Client;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Server.Operations;

/// <summary>The JSON of /topology: the node itself, its replication links, and each sentinel's view of the cluster. It contains no secrets.</summary>
internal static class TopologyDocument
{
    /// <summary>Writes the JSON document of /topology.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="report">The node's current state.</param>
    /// <param name="sentinels">Each sentinel's view, as a JSON object.</param>
    public static byte[] Write(NodeSettings settings, NodeReport report, IReadOnlyList<string> sentinels)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream))
        {
            json.WriteStartObject();
            json.WriteString("name", settings.Name);
            json.WriteString("problem", NodeHealth.Problem(report));
            if (report.Data is { } data)
            {
                var info = new ParsedInfoReply(data.Info);
                WriteData(json, info);
                WriteReplication(json, settings, info);
            }
            json.WriteStartArray("sentinels");
            foreach (string sentinel in sentinels)
            {
                json.WriteRawValue(sentinel);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }
        return stream.ToArray();
    }

    private static void WriteData(Utf8JsonWriter json, ParsedInfoReply info)
    {
        json.WriteStartObject("data");
        json.WriteString("role", info["role"] == "slave" ? "replica" : "master");
        json.WriteNumber("memory", info.Number("used_memory"));
        json.WriteNumber("maxMemory", info.Number("maxmemory"));
        json.WriteNumber(
            "keys", info.Lines.Where(line => line.Section == "Keyspace").Sum(line => ParsedInfoReply.NumberOf(ParsedInfoReply.Parts(line.Value)["keys"])));
        json.WriteNumber("clients", info.Number("connected_clients"));
        json.WriteNumber("requestsPerSecond", info.Number("instantaneous_ops_per_sec"));
        json.WriteNumber("hits", info.Number("keyspace_hits"));
        json.WriteNumber("misses", info.Number("keyspace_misses"));
        json.WriteNumber("uptimeSeconds", info.Number("uptime_in_seconds"));
        json.WriteEndObject();
    }

    /// <summary>Writes the data node's own view of its master or its replicas, for nodes that no sentinel watches.</summary>
    private static void WriteReplication(Utf8JsonWriter json, NodeSettings settings, ParsedInfoReply info)
    {
        var self = new HostPort(settings.Gateway.ReachableHost, (int)info.Number("tcp_port"));
        bool isReplica = info["role"] == "slave";
        string link = !isReplica || info["master_link_status"] == "up" ? "ok" : "behind";
        json.WriteStartArray("replication");
        if (isReplica)
        {
            WriteNode(json, info.Address("master_host", "master_port"), isMaster: true, link, info.Number("slave_read_repl_offset"));
        }

        WriteNode(json, self, !isReplica, link, info.Number("master_repl_offset"));
        foreach ((_, string name, string value) in info.Lines)
        {
            if (!name.StartsWith("slave", StringComparison.Ordinal) || !value.StartsWith("ip=", StringComparison.Ordinal))
            {
                continue;
            }

            Dictionary<string, string> replica = ParsedInfoReply.Parts(value);
            var address = new HostPort(replica["ip"], (int)ParsedInfoReply.NumberOf(replica["port"]));
            WriteNode(json, address, isMaster: false, replica["state"] == "online" ? "ok" : "behind", ParsedInfoReply.NumberOf(replica["offset"]));
        }
        json.WriteEndArray();
    }

    private static void WriteNode(Utf8JsonWriter json, HostPort address, bool isMaster, string state, double offset)
    {
        json.WriteStartObject();
        json.WriteString("address", address.ToString());
        json.WriteBoolean("isMaster", isMaster);
        json.WriteString("state", state);
        json.WriteNumber("offset", offset);
        json.WriteEndObject();
    }
}
