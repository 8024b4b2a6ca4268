using AkkaKv.Definitions.Table;
using AkkaKv.Engine;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// Scans a backup's replication log for the source keys of commands, such as RENAME, that write keys of a <see cref="ReplayKeySelection"/>. The scan keeps the
/// key names of all such commands in memory, so it runs only when a replay finds a source key missing.
/// </summary>
internal sealed class KeyDependencyFinder(ReplayKeySelection selection)
{
    private readonly ReplicationCommandAssembler _buffer = new();
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    /// <summary>Maps each key that is not yet selected for replay to the keys from which its value was derived, as by RENAME.</summary>
    private readonly Dictionary<byte[], HashSet<byte[]>> _inputsOf = new(ByteKeyComparer.Instance);

    public Task RunAsync(string name, IAsyncEnumerable<ReadOnlyMemory<byte>> log, CancellationToken stop) =>
        ChunkedParserInput.ReadAsync(name, log, Take, AddIndirectInputs, stop);

    private ValueTask Take(ReadOnlyMemory<byte> slice)
    {
        var batch = _buffer.Parse(slice.Span);
        for (var i = 0; i < batch.Count; i++)
        {
            Note(batch[i]);
        }

        return ValueTask.CompletedTask;
    }

    private void Note(in RequestArguments command)
    {
        if (CommandTable.Default.FindForCall(command) is not { SingleKeyPosition: 0 } row || !ReplicationCommandClassifier.WritesKeys(row)
            || ReplicationCommandClassifier.ArgumentsPerKey(row) > 0)
        {
            return;
        }

        ReplicationCommandClassifier.FindKeys(row, command, _keys);
        foreach (var (written, spec) in _keys)
        {
            if (!ReplicationCommandClassifier.IsWritten(spec))
            {
                continue;
            }

            foreach (var (other, _) in _keys)
            {
                if (other != written)
                {
                    Note(command[written], command[other]);
                }
            }
        }
    }

    private void Note(ReadOnlySpan<byte> key, ReadOnlySpan<byte> input)
    {
        if (selection.Needs(key))
        {
            selection.AddInput(input);
            return;
        }

        var lookup = _inputsOf.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (!lookup.TryGetValue(key, out var inputs))
        {
            lookup[key] = inputs = new HashSet<byte[]>(ByteKeyComparer.Instance);
        }

        inputs.GetAlternateLookup<ReadOnlySpan<byte>>().Add(input);
    }

    private void AddIndirectInputs()
    {
        var open = new Queue<byte[]>(selection.Inputs);
        while (open.TryDequeue(out var key))
        {
            foreach (var input in _inputsOf.GetValueOrDefault(key) ?? [])
            {
                if (selection.AddInput(input))
                {
                    open.Enqueue(input);
                }
            }
        }
    }
}
