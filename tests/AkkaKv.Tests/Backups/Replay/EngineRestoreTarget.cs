using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Targets;
using AkkaKv.Commands;
using AkkaKv.Commands.Search;
using AkkaKv.Protocol;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Backups.Replay;

/// <summary>
/// A restore target for tests that executes each command at once on an engine in import-mode. It always reports its batch as full, so the restore ends a batch
/// at every position where that is allowed.
/// </summary>
internal sealed class EngineRestoreTarget : IReplayTarget
{
    public const string EndOfBatch = "|";

    public EngineRestoreTarget()
    {
        Require("CONFIG", "SET", "import-mode", "yes");
        Require("CLIENT", "IMPORT-SOURCE", "ON");
        Require("CLIENT", "CAPA", "replay");
    }

    public TestNode Node { get; } = new();

    /// <summary>The names of the commands that the target has received, with <see cref="EndOfBatch"/> after each batch.</summary>
    public List<string> Calls { get; } = [];

    public List<SlotSet> Cleared { get; } = [];

    public long LargestCommandBytes { get; private set; }

    /// <summary>The hash slots whose restored data this fake target will report as lost at its next commit.</summary>
    public SlotSet Lost { get; set; } = SlotSet.None;

    public Action? BatchEnded { get; set; }

    public bool IsFull => true;

    public void Write(int database, in RequestArguments command)
    {
        var words = new string[command.Count];
        for (var i = 0; i < words.Length; i++)
        {
            words[i] = Encoding.Latin1.GetString(command[i]);
        }

        Calls.Add(words[0]);
        LargestCommandBytes = Math.Max(LargestCommandBytes, command.TotalLength);
        Require("SELECT", $"{database}");
        Require(words);
        Require("SELECT", "0");
    }

    public void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Write(database, new OwnedRequestArguments("SET"u8.ToArray(), key.ToArray(), value.ToArray()).View);

    public ValueTask MakeRoomAsync(CancellationToken stop)
    {
        Calls.Add(EndOfBatch);
        BatchEnded?.Invoke();
        return ValueTask.CompletedTask;
    }

    public Task ClearAsync(SlotSet slots, int? database, CancellationToken stop)
    {
        Cleared.Add(slots);

        // Clearing all slots also drops the search indexes, because a real restore target does it with a flush.
        if (slots.IsAll && database is null or 0)
        {
            Node.Engine.Indexes.Replace(IndexDefinitionSet.Empty);
        }

        foreach (var (index, key,
            _) in BackupReplayTestBase.KeysOf(Node).Where(it => it.Database == (database ?? it.Database) && slots.Has(KeySlot.Of(it.Key))))
        {
            Node.Store[index].Remove(key);
        }

        return Task.CompletedTask;
    }

    public Task BroadcastAsync(IReadOnlyList<OwnedRequestArguments> commands, CancellationToken stop)
    {
        // Execute the commands twice, because a real restore target may also execute them more than once.
        foreach (var command in commands.Concat(commands))
        {
            Write(0, command.View);
        }

        return Task.CompletedTask;
    }

    public Task SetIndexesAsync(IndexDefinitionSet indexes, CancellationToken stop) =>
        indexes.Count + Node.Engine.Indexes.All.Count > 0 ? BroadcastAsync([indexes.ToCommand(keepsOthers: false)], stop) : Task.CompletedTask;

    public Task<SlotSet> CommitAsync(CancellationToken stop)
    {
        (var lost, Lost) = (Lost, SlotSet.None);
        return Task.FromResult(lost);
    }

    private void Require(params string[] words)
    {
        if (Node.Do(words) is { IsError: true } error)
        {
            Assert.Fail($"{string.Join(' ', words.Take(12))}: {error}");
        }
    }
}
