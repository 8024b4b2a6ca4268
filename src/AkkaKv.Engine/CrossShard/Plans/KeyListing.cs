using System.Buffers.Text;
using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>Answers KEYS, SCAN, DBSIZE and RANDOMKEY in a script or transaction with the keys of all shards, and INFO with their totals.</summary>
/// <remarks>
/// A SCAN gets all matching keys at once, because each page from another shard would cost a run. It returns them in the order of a hash of their names,
/// so its cursor also serves a later script, wherever the keys are by then. A transaction's SCAN has one page, because its client may go on outside.
/// </remarks>
/// <param name="scope">Names the shards.</param>
/// <param name="copies">The copies in this shard's store, which are no keys.</param>
/// <param name="random">Gives the same numbers in each run.</param>
/// <param name="call">Returns a shard's reply; null if it is not known yet.</param>
internal sealed class KeyListing(ShardScope scope, KeyCopies copies, RandomSequence random, Func<ShardCommand, byte[]?> call)
{
    /// <summary>Marks the cursors of this class. Any other begins the scan again, which may repeat keys but misses none.</summary>
    private const ulong CursorMark = 1UL << 40;

    /// <summary>Each script that continues a scan lists all keys, so a page is larger than the default.</summary>
    private const int PageKeysMin = 1_000;

    /// <summary>The keys of the run's scans, by their database and options.</summary>
    private readonly Dictionary<string, List<(uint Hash, byte[] Name)>> _scans = [];

    public static IEnumerable<string> ShardsOf(ShardScope scope) => scope.Cluster!.NewestMap!.Shards.Where((_, i) => scope.Cluster.NewestMap.HasSlots(i));

    /// <summary>Returns null if the reply of a shard is not known yet.</summary>
    public byte[]? TryRun(ClientCommand command, bool isInScript) => command.Row.Name switch
    {
        "scan" => TryScan(command, isInScript),
        "dbsize" => TryCount(command),
        "randomkey" => TryChoose(command),
        "info" => TryDescribe(command),
        _ => TryList(command),
    };

    public void ForgetScans() => _scans.Clear();

    private static bool IsKey(byte[] name) => !KeyCopies.IsCopy(name);

    private static long NumberIn(byte[] reply) => PlanStepShorthands.Parse(reply).Integer;

    private static List<byte[]> KeysIn(List<byte[]> replies) =>
        [.. replies.SelectMany(reply => PlanStepShorthands.Parse(reply).Items).Select(key => key.Bytes).Where(IsKey)];

    private static byte[]? FindError(List<byte[]> replies) => replies.Find(reply => reply is [(byte)'-', ..]);

    /// <summary>FNV-1a, which is the same in every process.</summary>
    private static uint HashOf(byte[] key) => key.Aggregate(2166136261, (hash, next) => (hash ^ next) * 16777619);

    private static long CountOf(ClientCommand scan)
    {
        long count = 0;
        for (int option = 2; option + 1 < scan.Words.Count; option += 2)
        {
            count = scan.Is(option, "COUNT"u8) && DecimalNumber.TryParse(scan.Words[option + 1], out long given) ? given : count;
        }

        return Math.Max(count, PageKeysMin);
    }

    private static byte[] Write(ulong? cursor, List<byte[]> keys)
    {
        var reply = new ReplyWriter(new OutputBuffer());
        if (cursor is { } next)
        {
            reply.Array(2);
            reply.BulkInteger((long)next);
        }

        reply.Array(keys.Count);
        keys.ForEach(key => reply.Bulk(key));
        return reply.Output.ToArray();
    }

    private List<byte[]>? CallAll(ClientCommand command, List<byte[]> words)
    {
        List<byte[]?> replies = [.. ShardsOf(scope).Select(shard => call(new ShardCommand(shard, words, command)))];
        return replies.Contains(null) ? null : [.. replies.OfType<byte[]>()];
    }

    private byte[]? TryList(ClientCommand command) =>
        CallAll(command, command.Words) is { } replies ? FindError(replies) ?? Write(cursor: null, KeysIn(replies)) : null;

    private byte[]? TryCount(ClientCommand command)
    {
        if (CallAll(command, command.Words) is not { } replies)
        {
            return null;
        }

        long copied = copies.All.Count == 0
            ? 0
            : NumberIn(call(new ShardCommand(scope.Cluster!.ShardName, [ClientCommand.Word("EXISTS"), .. copies.All], command))!);
        return FindError(replies) ?? Encoding.ASCII.GetBytes($":{replies.Sum(NumberIn) - copied}\r\n");
    }

    private byte[]? TryDescribe(ClientCommand command)
    {
        if (CallAll(command, command.Words) is not { } replies)
        {
            return null;
        }

        string text = InfoReplyMerger.Of(
            replies.ConvertAll(info => Encoding.Latin1.GetString(PlanStepShorthands.Parse(info).Bytes)),
            [.. ShardsOf(scope).Select(shard => scope.Cluster!.View.Find(shard)?.Master.Address)]);
        var reply = new ReplyWriter(new OutputBuffer()) { RespVersion = command.Session.Reply.RespVersion };
        reply.Verbatim(Encoding.Latin1.GetBytes(text), "txt"u8);
        return FindError(replies) ?? reply.Output.ToArray();
    }

    /// <summary>Takes one shard's random key, with a chance in proportion to the shard's size.</summary>
    private byte[]? TryChoose(ClientCommand command)
    {
        if ((CallAll(command, command.Words), CallAll(command, [ClientCommand.Word("DBSIZE")])) is not ({ } keys, { } sizes))
        {
            return null;
        }

        (byte[] chosen, ulong total) = (keys[0], 0);
        foreach ((byte[] key, byte[] size) in keys.Zip(sizes).Where(shard => !PlanStepShorthands.Parse(shard.First).IsNull))
        {
            ulong count = (ulong)Math.Max(NumberIn(size), 1);
            total += count;
            chosen = random.Next() % total < count ? key : chosen;
        }

        return FindError(keys) ?? (IsKey(PlanStepShorthands.Parse(chosen).Bytes) ? chosen : TryChooseFromAll(command));
    }

    private byte[]? TryChooseFromAll(ClientCommand command)
    {
        if (CallAll(command, [ClientCommand.Word("KEYS"), ClientCommand.Word("*")]) is not { } replies)
        {
            return null;
        }

        List<byte[]> keys = KeysIn(replies);
        var reply = new ReplyWriter(new OutputBuffer()) { RespVersion = command.Session.Reply.RespVersion };
        if (keys.Count == 0)
        {
            reply.NullBulk();
        }
        else
        {
            reply.Bulk(keys[(int)(random.Next() % (ulong)keys.Count)]);
        }

        return reply.Output.ToArray();
    }

    private byte[]? TryScan(ClientCommand command, bool isInScript)
    {
        if (!Utf8Parser.TryParse(command.Words[1], out ulong cursor, out int used) || used != command.Words[1].Length)
        {
            return "-ERR invalid cursor\r\n"u8.ToArray();
        }

        List<byte[]> options = command.Words[2..];
        string name = $"{command.Database} {string.Join(' ', options.Select(Convert.ToHexString))}";
        bool continues = cursor >> 32 == CursorMark >> 32;
        if (!continues || !_scans.TryGetValue(name, out var keys))
        {
            List<byte[]> whole = [command.Words[0], ClientCommand.Word(0), .. options, ClientCommand.Word("COUNT"), ClientCommand.Word(int.MaxValue)];
            List<byte[]>? replies = CallAll(command, whole);
            if (replies is null || FindError(replies) is not null)
            {
                return replies is null ? null : FindError(replies);
            }

            IEnumerable<byte[]> names = replies.SelectMany(reply => PlanStepShorthands.Parse(reply)[1].Items).Select(key => key.Bytes).Where(IsKey);
            keys = _scans[name] = [.. names.Select(key => (Hash: HashOf(key), Name: key)).OrderBy(key => key.Hash)];
        }

        int first = continues ? keys.Count(key => key.Hash < (uint)cursor) : 0;
        int end = (int)Math.Min(keys.Count, first + Math.Min(isInScript ? CountOf(command) : keys.Count, keys.Count));
        while (end < keys.Count && keys[end].Hash == keys[end - 1].Hash)
        {
            end++;
        }

        return Write(end < keys.Count ? CursorMark | keys[end].Hash : 0, keys[first..end].ConvertAll(key => key.Name));
    }
}
