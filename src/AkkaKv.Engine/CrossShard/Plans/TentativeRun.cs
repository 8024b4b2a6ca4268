using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>
/// A run of scripts and commands that can be discarded at any point. The engine cannot undo a write, so the coordinator's own keys are copied too before they
/// are written, and messages are published afterwards.
/// </summary>
/// <remarks>
/// A run that misses a key is lost, but goes on for a while as if the key did not exist. So one further run is enough for many keys.
/// <para>MONITOR, the statistics and redis.log show a discarded run. A script on copies counts as out of memory if any of its shards is.</para>
/// </remarks>
/// <param name="copies">The copies of the other shards' keys that the round has locked.</param>
/// <param name="databases">The databases in which those exist.</param>
/// <param name="nowMs">The time at which all commands run.</param>
internal sealed class TentativeRun(
    KeyValueStore store, ShardScope scope, KeyLocks locks, PubSubHub pubSub, PartRunner partRunner, KeyCopies copies, HashSet<int> databases, long nowMs,
    bool lacksMemory) : ITentativeRun
{
    private const int MissedKeysMax = 4096;

    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate TentativeRun Factory(KeyCopies copies, HashSet<int> databases, long nowMs, bool lacksMemory);

    public KeyCopies Copies => copies;

    public bool LacksMemory => lacksMemory;

    /// <summary>The client's command that is running.</summary>
    public ClientCommand? Command { get; set; }

    /// <summary>The coordinator's keys that have a copy.</summary>
    public List<byte[]> OwnKeys { get; } = [];

    /// <summary>The scripts' calls of PUBLISH and SPUBLISH.</summary>
    public Queue<(ClientCommand Source, ShardCommand Command)> Publications { get; } = new();

    /// <summary>What the run has needed and not had; null if nothing.</summary>
    public UndeclaredKeys? Missed { get; private set; }

    public bool IsDiscarded => Missed is not null;

    /// <summary>Whether a discarded run can find out nothing more.</summary>
    public bool MustStop => Missed is { Databases.Count: > 0 } or { Keys.Count: >= MissedKeysMax };

    /// <summary>Makes the copies that a command needs. Returns null if it can run on them, and otherwise its reply.</summary>
    public byte[]? Intercept(CommandRow row, in RequestArguments request, int database)
    {
        if (row.Has(CommandFlags.Write) && (row.Keys.Count == 0 || row.Name == "migrate"))
        {
            return Encoding.ASCII.GetBytes($"-ERR A script with keys on several shards cannot call '{row.FullName}'; send it outside of the script\r\n");
        }

        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys, withChannels: true);
        foreach ((int position, KeySpec spec) in _keys)
        {
            ReadOnlySpan<byte> key = request[position];
            bool isOwn = IsServed(key), isNew = !copies.Has(key);

            // The call fails at a key that is locked here.
            if (isNew && isOwn && !(KeyCopies.MayChange(row, spec) && locks.StateOf(key, writes: true) == LockState.Free))
            {
                continue;
            }

            if (isNew && !isOwn)
            {
                (Missed ??= new UndeclaredKeys()).Keys.Add(key.ToArray());
                copies.Add(key.ToArray());
            }

            // What the command wrote in another database would never be written back.
            if (CommandDatabases.Of(row, request, database, store.DatabaseCount).Except(databases).ToList() is [_, ..] others)
            {
                (Missed ??= new UndeclaredKeys()).Databases.UnionWith(others);
                return ScriptAttempt.DiscardedReply.ToArray();
            }

            if (isNew && isOwn && CopyOwn(key.ToArray()) is { } error)
            {
                return error;
            }
        }

        return row.Publishes ? PublishLater(row, request) : null;
    }

    /// <summary>
    /// The checks of a call see only the names of copies. So a key that may be leaving this shard counts as missed, and the next round waits for its lock.
    /// </summary>
    private bool IsServed(ReadOnlySpan<byte> key) => scope.Owns(key) && !scope.Cluster!.IsClosed(key) && !scope.Cluster.Holds(scope.Cluster.SlotOf(key));

    private byte[]? CopyOwn(byte[] key)
    {
        byte[] name = copies.Add(key);
        foreach (int database in databases)
        {
            if (partRunner.RunAside(database, new OwnedRequestArguments("COPY"u8.ToArray(), key, name).View, nowMs) is [(byte)'-', ..] error)
            {
                copies.Remove(key);
                return error;
            }

            copies.Touched.Remove(KeyCopies.IdOf(database, name));
        }

        OwnKeys.Add(key);
        return null;
    }

    private byte[] PublishLater(CommandRow row, in RequestArguments request)
    {
        bool isSharded = row.Name == "spublish";
        string shard = isSharded ? scope.OwnerOf(request[1]) : scope.Cluster!.ShardName;
        Publications.Enqueue((Command!, new ShardCommand(shard, [row.NameBytes.ToArray(), request[1].ToArray(), request[2].ToArray()], Command!)));
        return Encoding.ASCII.GetBytes($":{(isSharded ? pubSub.CountShardListeners(request[1]) : pubSub.CountReceivers(request[1]))}\r\n");
    }
}
