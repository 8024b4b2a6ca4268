using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Net;
using AkkaKv.Actors.Operations;
using AkkaKv.Client;

namespace AkkaKv.Hosting;

/// <summary>The meter <c>AkkaKv</c> of one node. Its values come from INFO; those that are collected together share one INFO call.</summary>
internal sealed class NodeMeter : IDisposable
{
    private static readonly TimeSpan InfoAgeMax = TimeSpan.FromMilliseconds(100);

    private readonly Meter _meter = new("AkkaKv");
    private readonly Lock _gate = new();
    private readonly NodeStatusQueries _node;
    private readonly KeyValuePair<string, object?>[] _tags;
    private ParsedInfoReply? _info;
    private long _readAt;

    /// <summary>Publishes the metrics of a node, tagged with its address to distinguish it from other nodes in the process.</summary>
    public NodeMeter(NodeStatusQueries node, IPEndPoint endPoint)
    {
        _node = node;
        _tags = [new("server.address", endPoint.Address.ToString()), new("server.port", endPoint.Port)];
        _meter.CreateObservableUpDownCounter("akkakv.clients", () => Read("connected_clients"), "{client}", "Connected clients");
        _meter.CreateObservableUpDownCounter("akkakv.memory.used", () => Read("used_memory"), "By", "Memory used by data and clients");
        _meter.CreateObservableCounter("akkakv.commands", () => Read("total_commands_processed"), "{command}", "Commands executed");
        _meter.CreateObservableCounter("akkakv.keyspace.hits", () => Read("keyspace_hits"), "{hit}", "Key lookups that found the key");
        _meter.CreateObservableCounter("akkakv.keyspace.misses", () => Read("keyspace_misses"), "{miss}", "Key lookups that did not find the key");
        _meter.CreateObservableUpDownCounter("akkakv.replicas", () => Read("connected_slaves"), "{replica}", "Attached replicas");
        _meter.CreateObservableGauge("akkakv.replication.offset", () => Read("master_repl_offset"), "By", "Offset in the replication stream");
    }

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    /// <summary>Reads one INFO field as a metric measurement. Returns an empty array if the node does not answer.</summary>
    private Measurement<long>[] Read(string field) => ReadInfo() is { } info ? [new Measurement<long>((long)info.Number(field), _tags)] : [];

    /// <summary>
    /// Fetches the node's INFO and blocks until it arrives. Blocking is acceptable because metric collectors run on their own thread and need the value
    /// synchronously.
    /// </summary>
    private ParsedInfoReply? ReadInfo()
    {
        lock (_gate)
        {
            if (_readAt == 0 || Stopwatch.GetElapsedTime(_readAt) > InfoAgeMax)
            {
                _info = _node.InspectAsync().GetAwaiter().GetResult().Data is { } data ? new ParsedInfoReply(data.Info) : null;
                _readAt = Stopwatch.GetTimestamp();
            }

            return _info;
        }
    }
}
