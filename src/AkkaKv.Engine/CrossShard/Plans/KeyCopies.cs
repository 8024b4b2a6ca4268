using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>
/// The names under which the coordinator keeps copies of other shards' keys while it runs commands on them. The copies lie in one of its own slots, and exist
/// only within one transaction.
/// </summary>
internal sealed class KeyCopies(RoundDecision decision, HashSet<int> databases)
{
    private readonly Dictionary<byte[], byte[]> _names = new(ByteKeyComparer.Instance);
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    private static ReadOnlySpan<byte> Prefix => "akkakv:copy:"u8;

    public static bool IsCopy(ReadOnlySpan<byte> key) => key.StartsWith(Prefix);

    /// <summary>A name that no key has.</summary>
    public static byte[] NameOf(RoundDecision decision, int index) =>
        [.. Prefix, .. Encoding.ASCII.GetBytes($"{{{SlotHashTags.Of(decision.Record.Slots.FirstOrDefault())}}}{decision.Record.Round:x16}:{index}")];

    /// <summary>The name of a key's copy.</summary>
    public byte[] Add(byte[] key) => _names.TryGetValue(key, out byte[]? name) ? name : _names[key] = NameOf(decision, _names.Count);

    /// <summary>A command with the copies in place of their keys; null if it names none.</summary>
    public OwnedRequestArguments? Translate(CommandRow row, in RequestArguments request)
    {
        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys);
        List<byte[]>? words = null;
        foreach ((int position, _) in _keys)
        {
            if (_names.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(request[position], out byte[]? name))
            {
                (words ??= request.ToList())[position] = name;
            }
        }

        return words is null ? null : new OwnedRequestArguments([.. words]);
    }

    /// <summary>Whether the copies exist in all databases that a command on them uses. What it wrote to another would never reach the key's shard.</summary>
    public bool Covers(CommandRow row, in RequestArguments request, int database) => databases.Contains(database)
        && (row.Name is not ("move" or "copy") || ClientCommand.OtherDatabasesOf(row, request.ToList()).All(other => databases.Any(known => known == other)));

    /// <summary>Puts the keys back into a reply that names copies, as that of LMPOP or the error NOGROUP does.</summary>
    public ReadOnlySpan<byte> TranslateBack(ReadOnlySpan<byte> reply)
    {
        if (reply.IndexOf(Prefix) < 0)
        {
            return reply;
        }

        string text = Encoding.Latin1.GetString(reply);
        foreach ((byte[] key, byte[] name) in _names)
        {
            text = text[0] == '-'
                ? text.Replace(AsQuoted(name), AsQuoted(key), StringComparison.Ordinal)
                : text.Replace(AsBulk(name), AsBulk(key), StringComparison.Ordinal);
        }

        return Encoding.Latin1.GetBytes(text);
    }

    private static string AsQuoted(byte[] word) => $"'{CommonErrorReplies.Shown(word, int.MaxValue).Replace('\r', ' ').Replace('\n', ' ')}'";

    private static string AsBulk(byte[] word) => $"${word.Length}\r\n{Encoding.Latin1.GetString(word)}\r\n";
}
