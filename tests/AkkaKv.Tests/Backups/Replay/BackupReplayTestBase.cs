using System.Text;
using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Persistence;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Backups.Replay;

/// <summary>Base class of backup replay tests: two source shards, each with an empty initial snapshot, and a restore target.</summary>
public abstract class BackupReplayTestBase : IDisposable
{
    private RestorePoint? _held;

    protected BackupReplayTestBase()
    {
        (Source, Other, Replayer) = (new BackedUpShardFixture(Archive), new BackedUpShardFixture(Archive), CreateReplayer());
        Source.TakeBase();
        Other.TakeBase();
    }

    private protected JobEventLoop Loop { get; } = new(MachineServices.Real, new NoLog());

    private protected InMemoryBackupArchive Archive { get; } = new();

    private protected EngineRestoreTarget Target { get; } = new();

    private protected BackedUpShardFixture Source { get; }

    private protected BackedUpShardFixture Other { get; }

    private protected RestorePointReplayer Replayer { get; set; }

    /// <summary>The target's keys as "a=1 b=2", if all are strings in database 0.</summary>
    private protected string Strings =>
        string.Join(' ', KeysOf(Target.Node).Select(it => Encoding.Latin1.GetString(it.Key)).Order(StringComparer.Ordinal)
            .Select(key => $"{key}={Target.Node.Do("GET", key).Text}"));

    public void Dispose()
    {
        Source.Node.Dispose();
        Other.Node.Dispose();
        Target.Node.Dispose();
        GC.SuppressFinalize(this);
    }

    internal static List<(int Database, byte[] Key, string Description)> KeysOf(TestNode node)
    {
        var keys = new List<(int, byte[], string)>();
        for (var (index, cursor) = (0, 0UL); index < node.Store.DatabaseCount; index += cursor == 0 ? 1 : 0)
        {
            cursor = node.Store[index].Scan(cursor, ref index, (ref int database, KeyValueEntry entry) =>
                keys.Add((database, entry.Key.ToArray(), $"{database} {Encoding.Latin1.GetString(entry.Key)} {entry.ExpireAtMs} {DataDigest.OfValue(entry)}")));
        }

        return keys;
    }

    private protected static SlotSet SlotsOf(params string[] keys) =>
        new(keys.Select(key => KeySlot.Of(Encoding.Latin1.GetBytes(key))).Select(slot => new SlotRange(slot, slot)));

    private protected RestorePointReplayer CreateReplayer() => new(Loop, Archive, Target, new JobProgress());

    private protected async Task AdvanceAsync(params ShardRestorePosition[] shards) => _held = await Loop.RunAsync(async () =>
    {
        var point = new RestorePoint(0, shards, IsOrdered: true, []);
        await Replayer.AdvanceAsync(_held, point, default);
        return point;
    });

    private protected void AssertTargetEqualsSource(Func<byte[], bool>? isWanted = null) => Assert.Equal(
        KeysOf(Source.Node).Where(it => isWanted?.Invoke(it.Key) ?? true).Select(it => it.Description).Order(),
        KeysOf(Target.Node).Select(it => it.Description).Order());
}
