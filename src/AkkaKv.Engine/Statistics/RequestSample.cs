using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Statistics;

/// <summary>A short run of a busy master's requests, which predicts whether two shards would serve them with less work for each.</summary>
/// <param name="rules">Gives each key's slot.</param>
public sealed class RequestSample(KeyPlacement rules)
{
    /// <summary>The cost of a request across two shards at each of them, as a multiple of its cost on one.</summary>
    private const double CrossingCost = 4;

    /// <summary>The work of reading a request and replying, which the time of its command leaves out.</summary>
    private const long NanosecondsPerRequest = 1_000;

    private const int RequestsMax = 5_000;

    /// <summary>A request with this many slots all but certainly crosses.</summary>
    private const int SlotsMax = 8;

    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private readonly HashSet<int> _slotsOfRequest = [];
    private readonly Dictionary<int, double> _workOfSlots = [];
    private int _requests;
    private double _work;

    /// <summary>The work of requests without keys. They go to every shard, or stay on one.</summary>
    private double _keylessWork;

    /// <summary>The work of the requests that are expected to have keys in both halves.</summary>
    private double _crossingWork;

    /// <inheritdoc cref="ShardLoad.WorkAfterSplit"/>
    public double WorkAfterSplit => _requests == 0 ? 0
        : (_keylessWork + (CrossingCost * _crossingWork) + Math.Max(_workOfSlots.Values.Sum() / 2, _workOfSlots.Values.DefaultIfEmpty().Max())) / _work;

    /// <summary>Adds a command that has run. Those of a script or a transaction come before the request that they are part of.</summary>
    internal void Add(CommandRow row, in RequestArguments command, long nanoseconds, bool isPart)
    {
        if (_requests == RequestsMax)
        {
            return;
        }

        _keys.Clear();
        if (row.Keys.Count > 0 && CommandKeyExtractor.TryFind(row, command, _keys))
        {
            for (int i = 0; i < _keys.Count && _slotsOfRequest.Count < SlotsMax; i++)
            {
                _slotsOfRequest.Add(rules.SlotOf(command[_keys[i].Position]));
            }
        }

        if (!isPart)
        {
            EndRequest(nanoseconds + NanosecondsPerRequest);
        }
    }

    private void EndRequest(double work)
    {
        _requests++;
        _work += work;
        if (_slotsOfRequest.Count == 0)
        {
            _keylessWork += work;
            return;
        }

        double staysTogether = Math.Pow(0.5, _slotsOfRequest.Count - 1);
        _crossingWork += (1 - staysTogether) * work;
        int slot = _slotsOfRequest.First();
        _workOfSlots[slot] = _workOfSlots.GetValueOrDefault(slot) + (staysTogether * work);
        _slotsOfRequest.Clear();
    }
}
