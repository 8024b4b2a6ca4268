using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// Replays a command whose keys are on several shards of the target. The source keys are copied to temporary keys in the destination key's slot, and the
/// command runs on those copies, which exist only within one transaction. For a move between lists, only the moved element is copied.
/// </summary>
internal sealed class CrossShardCommand
{
    /// <summary>
    /// The timeout for reading a source key with DUMP. It is longer than usual because a DUMP that times out starts from scratch on each retry, unlike a slow
    /// write.
    /// </summary>
    private const long ReadSilenceMaxMs = 30_000;

    private readonly TargetMasters _masters;
    private readonly int _database;
    private readonly string _name;
    private readonly byte[][] _words;
    private readonly int _destinationSlot;

    /// <summary>The argument positions of the command's source keys that are in a different hash slot than its destination key.</summary>
    private readonly List<int> _sources;

    public CrossShardCommand(TargetMasters masters, CommandBatch batch, int index)
    {
        var command = batch.Parse(index);
        var row = CommandTable.Default.FindForCall(command)!;
        (_masters, _database, _name) = (masters, batch[index].Database, row.Name);
        _words = [.. Enumerable.Range(0, command.Count).Select(i => command[i].ToArray())];
        var keys = new List<(int Position, KeySpec Spec)>();
        CommandKeyExtractor.TryFind(row, command, keys);
        int[] destinations = MovesElement || Renames
            ? [2]
            : [.. keys.Where(key => !key.Spec.Flags.StartsWith("RO", StringComparison.Ordinal)).Select(key => key.Position)];
        if (destinations is not [var destination])
        {
            throw new BackupException(
                BackupFailureKind.Other,
                $"{batch.Describe(index)} cannot be applied, because its keys lie on several shards. "
                    + $"Use a target without shards, or start from a snapshot that was taken after this command.");
        }

        _destinationSlot = masters.Placement.SlotOf(_words[destination]);
        _sources = [.. keys.Select(key => key.Position).Where(position => masters.Placement.SlotOf(_words[position]) != _destinationSlot)];
    }

    private bool MovesElement => _name is "lmove" or "blmove" or "rpoplpush" or "brpoplpush";

    private bool Renames => _name is "rename" or "renamenx";

    private bool HasDirectionArguments => _name is "lmove" or "blmove";

    private bool PopsLeft => HasDirectionArguments && Ascii.EqualsIgnoreCase(_words[3], "LEFT"u8);

    private bool PushesLeft => !HasDirectionArguments || Ascii.EqualsIgnoreCase(_words[4], "LEFT"u8);

    /// <summary>
    /// Sends the requests that read the source keys of a cross-shard command. All earlier writes to the command's keys must already have been applied.
    /// </summary>
    public void SendReads()
    {
        foreach (var key in _sources.Select(position => _words[position]))
        {
            var requests = new OutputBuffer();
            var read = MovesElement ? new OwnedRequestArguments(Word("LINDEX"), key, Word(PopsLeft ? 0 : -1)) : new OwnedRequestArguments(Word("DUMP"), key);
            RequestWriter.Write(requests, "SELECT", _database.ToString(CultureInfo.InvariantCulture));
            RequestWriter.Write(requests, read.View);
            RequestWriter.Write(requests, new OwnedRequestArguments(Word("PEXPIRETIME"), key).View);
            RequestWriter.Write(requests, "SELECT", "0");
            _masters.OwnerOf(_masters.Placement.SlotOf(key)).Connection.Send(requests);
        }
    }

    /// <summary>Reads the replies to <see cref="SendReads"/>, and adds the single-slot commands that replace the cross-shard command.</summary>
    public async Task ReplaceAsync(CommandBatch replacement, Action<TargetShard, string> onError, CancellationToken stop)
    {
        if (MovesElement)
        {
            if (await ReadAsync(_words[1], onError, stop) is not ({ } element, _))
            {
                return;
            }

            replacement.Add(_database, Word(PopsLeft ? "LPOP" : "RPOP"), _words[1]);
            replacement.Add(_database, Word(PushesLeft ? "LPUSH" : "RPUSH"), _words[2], element);
            return;
        }

        byte[][] local = [.. _words];
        foreach (var position in _sources)
        {
            local[position] = Word(string.Create(CultureInfo.InvariantCulture, $"akkakv:temporary:{{{SlotHashTags.Of(_destinationSlot)}}}:{position}"));
            if (await ReadAsync(_words[position], onError, stop) is ({ } payload, var expireAtMs))
            {
                replacement.Add(_database, Word("RESTORE"), local[position], Word(Math.Max(0, expireAtMs)), payload, Word("ABSTTL"));
            }
        }

        replacement.Add(_database, local);
        foreach (var position in _sources)
        {
            replacement.AddRemoval(_database, local[position]);
        }

        if (Renames)
        {
            replacement.AddRemoval(_database, _words[1]);
        }
    }

    private static byte[] Word(string text) => Encoding.ASCII.GetBytes(text);

    private static byte[] Word(long number) => Word(number.ToString(CultureInfo.InvariantCulture));

    private async Task<(byte[]? Value, long ExpireAtMs)> ReadAsync(byte[] key, Action<TargetShard, string> onError, CancellationToken stop)
    {
        var shard = _masters.OwnerOf(_masters.Placement.SlotOf(key));
        var usualSilenceMs = shard.Connection.SilenceMaxMs;
        shard.Connection.SilenceMaxMs = ReadSilenceMaxMs;
        await shard.ReadAsync("SELECT", stop);
        var value = await shard.Connection.ReadAsync(stop);
        shard.Connection.SilenceMaxMs = usualSilenceMs;
        if (value.IsError)
        {
            onError(shard,
                value.Text.StartsWith("WRONGTYPE", StringComparison.Ordinal) ? value.Text : throw shard.Refusal(MovesElement ? "LINDEX" : "DUMP", value.Text));
        }

        var expiry = await shard.ReadAsync("PEXPIRETIME", stop);
        await shard.ReadAsync("SELECT", stop);
        return (value.IsNull || value.IsError ? null : value.Bytes, expiry.Integer);
    }
}
