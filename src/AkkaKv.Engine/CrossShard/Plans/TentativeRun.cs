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
/// A run of a round's scripts and commands, which is undone if it misses a key. It works on the coordinator's own keys and on copies of the others. Its
/// messages are published afterwards, each at the shard of its channel.
/// </summary>
/// <remarks>
/// A run that misses a key is lost, but goes on for a while as if the key did not exist. So one further run is enough for many keys.
/// <para>MONITOR, the statistics and redis.log show a discarded run. A script on copies counts as out of memory if any of its shards is.</para>
/// </remarks>
/// <param name="copies">The copies of the other shards' keys that the round has locked.</param>
/// <param name="databases">The databases in which those exist.</param>
internal sealed class TentativeRun(
    KeyValueStore store, ShardScope scope, KeyLocks locks, PubSubHub pubSub, KeyCopies copies, HashSet<int> databases, bool lacksMemory) : ITentativeRun
{
    private const int MissedKeysMax = 4096;

    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate TentativeRun Factory(KeyCopies copies, HashSet<int> databases, bool lacksMemory);

    public KeyCopies Copies => copies;

    public bool LacksMemory => lacksMemory;

    /// <summary>The client's command that is running.</summary>
    public ClientCommand? Command { get; set; }

    /// <summary>The scripts' calls of PUBLISH and SPUBLISH.</summary>
    public Queue<(ClientCommand Source, ShardCommand Command)> Publications { get; } = new();

    /// <summary>What the run has needed and not had; null if nothing.</summary>
    public UndeclaredKeys? Missed { get; private set; }

    public bool IsDiscarded => Missed is not null;

    /// <summary>Whether a discarded run can find out nothing more.</summary>
    public bool MustStop => Missed is { Databases.Count: > 0 } or { Keys.Count: >= MissedKeysMax } or { RefusedCall: not null };

    /// <summary>Makes the copies that a command needs. Returns null if it can run on them, and otherwise its reply.</summary>
    public byte[]? Intercept(CommandRow row, in RequestArguments request, int database)
    {
        if (row.Has(CommandFlags.Write) && (row.Keys.Count == 0 || row.Name == "migrate"))
        {
            Refuse($"ERR A script with keys on several shards cannot call '{row.FullName}'; send it outside of the script");
            return ScriptAttempt.DiscardedReply.ToArray();
        }

        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys, withChannels: true);
        foreach ((int position, _) in _keys)
        {
            ReadOnlySpan<byte> key = request[position];
            bool isNew = !copies.Has(key);
            if (isNew && IsServed(key) && locks.StateOf(key, KeyLocks.Writes(row)) == LockState.Free)
            {
                continue;
            }

            if (isNew)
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
        }

        return row.Publishes ? PublishLater(row, request) : null;
    }

    /// <summary>A run that has missed a key works on wrong data, and the next one may not make this call.</summary>
    public void Refuse(string error) => Missed ??= new UndeclaredKeys { RefusedCall = error };

    /// <summary>A key that may be leaving this shard counts as missed, like a locked one, so that the next round waits for it.</summary>
    private bool IsServed(ReadOnlySpan<byte> key) => scope.Owns(key) && !scope.Cluster!.IsClosed(key) && !scope.Cluster.Holds(scope.Cluster.SlotOf(key));

    private byte[] PublishLater(CommandRow row, in RequestArguments request)
    {
        bool isSharded = row.Name == "spublish";
        string shard = isSharded ? scope.OwnerOf(request[1]) : scope.Cluster!.ShardName;
        Publications.Enqueue((Command!, new ShardCommand(shard, [row.NameBytes.ToArray(), request[1].ToArray(), request[2].ToArray()], Command!)));
        return Encoding.ASCII.GetBytes($":{(isSharded ? pubSub.CountShardListeners(request[1]) : pubSub.CountReceivers(request[1]))}\r\n");
    }
}
