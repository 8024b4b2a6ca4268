using System.Collections.Concurrent;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>Records the clients' operations, and counts their errors.</summary>
internal sealed class ClientOperationHistory(RunClock clock)
{
    private readonly Lock _gate = new();
    private readonly List<RecordedClientOperation> _operations = [];
    private readonly Dictionary<string, List<long>> _acknowledgedWrites = [];
    private readonly ConcurrentDictionary<string, int> _errors = new();
    private readonly ConcurrentQueue<ConsistencyViolation> _violations = new();
    private readonly ConcurrentDictionary<string, int> _kept = new();
    private int _connections;

    /// <summary>Errors by kind: the first word of the reply, or how the connection failed.</summary>
    public IReadOnlyDictionary<string, int> Errors => _errors;

    /// <summary>The violations that clients observed.</summary>
    public IEnumerable<ConsistencyViolation> Violations => _violations;

    /// <summary>The number of successful checks of each session consistency guarantee, by the guarantee's name.</summary>
    public IReadOnlyDictionary<string, int> Kept => _kept;

    /// <summary>The run's clock.</summary>
    public RunClock Clock => clock;

    /// <summary>Returns a unique number for a new client connection.</summary>
    public int NewConnection() => Interlocked.Increment(ref _connections);

    /// <summary>Records one client operation, with the name of the route by which the client reached the server.</summary>
    public void Add(RecordedClientOperation operation, string route)
    {
        lock (_gate)
        {
            _operations.Add(operation);
            if (operation.Kind == OperationKind.Read || operation.Outcome != OperationOutcome.Acknowledged)
            {
                return;
            }

            if (!_acknowledgedWrites.TryGetValue(route, out List<long>? times))
            {
                _acknowledgedWrites[route] = times = [];
            }

            times.Add(operation.CompletedUs);
        }
    }

    /// <summary>The acknowledgement times of the writes sent over the named client route, in order, in microseconds since the run began.</summary>
    public IReadOnlyList<long> AcknowledgedWrites(string route)
    {
        lock (_gate)
        {
            return _acknowledgedWrites.TryGetValue(route, out List<long>? times) ? [.. times] : [];
        }
    }

    /// <summary>Counts one client error of the given kind.</summary>
    public void Count(string kind) => _errors.AddOrUpdate(kind, 1, (_, count) => count + 1);

    /// <summary>Records a violation.</summary>
    public void Violate(ConsistencyViolation violation) => _violations.Enqueue(violation);

    /// <summary>Counts one successful check of a session guarantee.</summary>
    public void Keep(string promise) => _kept.AddOrUpdate(promise, 1, (_, count) => count + 1);

    /// <summary>All client operations recorded so far.</summary>
    public IReadOnlyList<RecordedClientOperation> Operations()
    {
        lock (_gate)
        {
            return [.. _operations];
        }
    }
}
