using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;
using Google.Protobuf;

namespace AkkaKv.Engine.State;

/// <summary>
/// The names under which the coordinator keeps copies of keys while it runs commands on them. The copies lie in one of its own slots, and exist only within
/// one transaction.
/// </summary>
internal sealed class KeyCopies(RoundDecided round)
{
    private readonly Dictionary<byte[], byte[]> _names = new(ByteKeyComparer.Instance);
    private readonly Dictionary<byte[], byte[]> _keysByName = new(ByteKeyComparer.Instance);
    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private readonly HashSet<byte[]> _givenToWrites = new(ByteKeyComparer.Instance);

    /// <summary>The names of all copies.</summary>
    public List<byte[]> All { get; } = [];

    /// <summary>The name of each key's copy.</summary>
    public IReadOnlyDictionary<byte[], byte[]> ByKey => _names;

    /// <summary>The keys, by <see cref="IdOf"/>, whose change a WATCH would have noticed.</summary>
    public HashSet<(int, string)> Touched { get; } = [];

    /// <summary>The keyspace events of the copies, by <see cref="IdOf"/>. The keys' own shards publish them.</summary>
    public Dictionary<(int, string), EventNames> Events { get; } = [];

    private static ReadOnlySpan<byte> Prefix => "akkakv:copy:"u8;

    public static bool IsCopy(ReadOnlySpan<byte> key) => key.StartsWith(Prefix);

    public static (int, string) IdOf(int database, ReadOnlySpan<byte> name) => (database, Encoding.Latin1.GetString(name));

    /// <summary>Whether a command may change the key that it names in this place. XREADGROUP declares its keys as read-only.</summary>
    public static bool MayChange(CommandRow row, KeySpec spec) =>
        KeyLocks.Writes(row) && (!spec.Flags.StartsWith("RO", StringComparison.Ordinal) || row.Name == "xreadgroup");

    /// <summary>How the names of the copies in a slot begin.</summary>
    public static byte[] PrefixIn(int slot) => [.. Prefix, .. Encoding.ASCII.GetBytes($"{{{SlotHashTags.Of(slot)}}}")];

    /// <summary>A name that no key has.</summary>
    public static byte[] NameOf(RoundDecided round, int index) =>
        [.. PrefixIn(round.Slots.FirstOrDefault()), .. Encoding.ASCII.GetBytes($"{round.Round:x16}:{index}")];

    public bool Has(ReadOnlySpan<byte> key) => _names.GetAlternateLookup<ReadOnlySpan<byte>>().ContainsKey(key);

    /// <summary>The key for which a copy stands. Any other name stands for itself.</summary>
    public ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> name) =>
        _keysByName.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out byte[]? key) ? key : name;

    /// <summary>Keeps a keyspace event if its key is a copy.</summary>
    public void NoteEvent(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name)
    {
        if (IsCopy(key))
        {
            EventsOf(database, key).Names.Add(ByteString.CopyFrom(name));
        }
    }

    /// <summary>Keeps an event of a copy for the feeds of its key.</summary>
    public void NoteFedEvent(int database, ReadOnlySpan<byte> copy, ReadOnlySpan<byte> name) =>
        EventsOf(database, copy).FedNames.Add(ByteString.CopyFrom(name));

    /// <summary>The name of a key's copy.</summary>
    public byte[] Add(byte[] key)
    {
        if (!_names.TryGetValue(key, out byte[]? name))
        {
            All.Add(name = _names[key] = NameOf(round, All.Count));
            _keysByName[name] = key;
        }

        return name;
    }

    /// <summary>Whether a command that may change a copy has run.</summary>
    public bool WasGivenToWrite(byte[] name) => _givenToWrites.Contains(name);

    /// <summary>A command with the copies in place of their keys; null if it names none.</summary>
    public OwnedRequestArguments? Translate(CommandRow row, in RequestArguments request)
    {
        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys);
        List<byte[]>? words = null;
        foreach ((int position, KeySpec spec) in _keys)
        {
            if (_names.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(request[position], out byte[]? name))
            {
                (words ??= request.ToList())[position] = name;
                _givenToWrites.UnionWith(MayChange(row, spec) ? [name] : []);
            }
        }

        return words is null ? null : new OwnedRequestArguments([.. words]);
    }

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

    private EventNames EventsOf(int database, ReadOnlySpan<byte> copy)
    {
        Events.TryAdd(IdOf(database, copy), new EventNames());
        return Events[IdOf(database, copy)];
    }
}
