using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>Answers the commands of a <see cref="TentativeRun"/> that list, search or flush the keys of all shards.</summary>
/// <param name="scope">Names the shards.</param>
/// <param name="decision">Runs commands at this shard.</param>
/// <param name="copies">The run's copies of other shards' keys.</param>
/// <param name="random">Gives the same numbers in each run.</param>
/// <param name="call">Returns a shard's reply; null if it is not known yet.</param>
internal sealed class KeyspaceCalls(ShardScope scope, RoundDecision decision, KeyCopies copies, RandomSequence random, Func<ShardCommand, byte[]?> call)
{
    private readonly KeyListing _listing = new(scope, copies, random, call);

    /// <summary>The dumps that the owners have of changed copies, by <see cref="KeyCopies.IdOf"/>.</summary>
    private readonly Dictionary<(int, string), byte[]> _sent = [];

    /// <summary>Returns null if the reply of a shard is not known yet.</summary>
    public byte[]? TryRun(ClientCommand command, bool isInScript)
    {
        if (KeyspaceCommands.Flushes(command.Row))
        {
            _sent.Clear();
            _listing.ForgetScans();
            return new ImmediateSteps(decision, call).TryRun(new FlushPlan(command, KeyListing.ShardsOf(scope)));
        }

        SendChangedCopies(command);
        return KeyspaceCommands.Searches(command.Row) ? new StagedQuery(scope, call).TryRun(command) : _listing.TryRun(command, isInScript);
    }

    private bool IsChanged(int database, byte[] name) => copies.WasGivenToWrite(name) && copies.Touched.Contains(KeyCopies.IdOf(database, name));

    /// <summary>Only its owner lists and indexes a key. The commit writes each of these copies back once more, with its expiry and its events.</summary>
    private void SendChangedCopies(ClientCommand command)
    {
        foreach ((byte[] key, byte[] name) in copies.ByKey.Where(copy => IsChanged(command.Database, copy.Value)))
        {
            RespValue dump = decision.ReadValue(new ShardCommand(decision.Shard, [ClientCommand.Word("DUMP"), name], command));
            (int, string) id = KeyCopies.IdOf(command.Database, name);
            if (_sent.TryGetValue(id, out byte[]? sent) && sent.AsSpan().SequenceEqual(dump.Bytes))
            {
                continue;
            }

            _sent[id] = dump.Bytes;
            byte[][] words = dump.IsNull
                ? [ClientCommand.Word("DEL"), key]
                : [ClientCommand.Word("RESTORE"), key, ClientCommand.Word(0), dump.Bytes, ClientCommand.Word("REPLACE")];
            call(new ShardCommand(scope.OwnerOf(key), words, command) { Events = new EventNames() });
        }
    }
}
