using AkkaKv.Commands;
using AkkaKv.DataNode;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Statistics;
using AkkaKv.Node.Operations;

namespace AkkaKv.Actors.Operations;

/// <summary>Collects a data node's status report inside the keyspace actor. It costs as much as a client's INFO.</summary>
internal sealed class DataNodeReportRequest : IKeyspaceWorkItem
{
    private readonly TaskCompletionSource<DataNodeReport> _report = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the data node's status report.</summary>
    public Task<DataNodeReport> Report => _report.Task;

    /// <inheritdoc/>
    public void Execute(KeyspaceWorkContext turn)
    {
        var newest = turn.Engine.SlowLog.Entries.FirstOrDefault();
        var latencies = new long[LatencyHistogram.PowersMax];
        foreach (var row in CommandTable.Default.RowsAndSubcommands)
        {
            turn.Engine.Statistics.HistogramOf(row)?.AddByPowerOfTwo(latencies);
        }

        var report = new DataNodeReport(turn.Engine.Describe(turn.NowMs), turn.Engine.SlowLog.Count, newest?.Id ?? -1, newest?.Amount ?? 0);
        _report.TrySetResult(report with { Latencies = latencies });
    }
}
