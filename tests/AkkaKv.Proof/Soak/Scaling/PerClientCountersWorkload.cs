using System.Globalization;
using AkkaKv.Proof.Histories;
using AkkaKv.Proof.Soak.Workloads;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Soak.Scaling;

/// <summary>Increments many keys in different slots that no other client uses, so every reply is predictable.</summary>
/// <param name="name">A name that is part of all the workload's keys, to keep them apart from other clients' keys.</param>
internal sealed class PerClientCountersWorkload(string name) : IWorkload
{
    /// <summary>The guarantee that the workload checks, as worded in the report.</summary>
    public const string CountersGoOn = "a counter goes on by one, wherever its slot is";

    private const int KeyCount = 300;

    private readonly long[] _values = new long[KeyCount];
    private int _at;
    private bool _isOpen;

    /// <inheritdoc/>
    public async Task StepAsync(WorkloadClient client, Random random)
    {
        string key = Key(_at);
        if (!_isOpen)
        {
            if (await client.DoAsync(key, OperationKind.Increment, null, [["INCR", key]]) is { } counted)
            {
                Next(client, counted.Integer, counted.Integer == _values[_at] + 1);
            }
            else
            {
                _isOpen = true;
            }
        }
        // The previous INCR failed and may or may not have been applied. Read the counter with INCRBY 0 rather than GET, so that only a master can answer.
        else if (await client.AskAsync("INCRBY", key, "0") is { IsError: false } found)
        {
            Next(client, found.Integer, found.Integer == _values[_at] || found.Integer == _values[_at] + 1);
        }
    }

    /// <summary>Checks all keys once more at the end of the run.</summary>
    public async Task LookAsync(WorkloadClient client)
    {
        for (int i = 0; i < KeyCount; i++)
        {
            RespValue? reply = await client.TryAsync("GET", Key(i));
            string there = reply is null ? "no answer" : reply.IsNull ? "0" : reply.Text;
            bool isCounted = there == $"{_values[i]}" || (_isOpen && i == _at && there == $"{_values[i] + 1}");
            client.Check(
                CountersGoOn, isCounted, string.Create(CultureInfo.InvariantCulture, $"{Key(i)} had been counted to {_values[i]} and is {there} at the end"));
        }
    }

    private void Next(WorkloadClient client, long value, bool isRight)
    {
        client.Check(CountersGoOn, isRight, string.Create(CultureInfo.InvariantCulture, $"{Key(_at)} went from {_values[_at]} to {value}"));
        _values[_at] = value;
        _isOpen = false;
        _at = (_at + 1) % KeyCount;
    }

    private string Key(int number) => string.Create(CultureInfo.InvariantCulture, $"own:{name}:{number}");
}
