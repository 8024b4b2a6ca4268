namespace AkkaKv.Commands.Parameters;

/// <summary>Which keyspace events are published (<c>notify-keyspace-events</c>); each has its letter.</summary>
[Flags]
public enum KeyspaceEvents
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>K: on <c>__keyspace@db__:key</c>.</summary>
    Keyspace = 1 << 0,

    /// <summary>E: on <c>__keyevent@db__:event</c>.</summary>
    Keyevent = 1 << 1,

    /// <summary>g: commands on keys of any type.</summary>
    Generic = 1 << 2,

    /// <summary>$: strings.</summary>
    String = 1 << 3,

    /// <summary>l: lists.</summary>
    List = 1 << 4,

    /// <summary>s: sets.</summary>
    Set = 1 << 5,

    /// <summary>h: hashes.</summary>
    Hash = 1 << 6,

    /// <summary>z: sorted sets.</summary>
    SortedSet = 1 << 7,

    /// <summary>x: expired keys.</summary>
    Expired = 1 << 8,

    /// <summary>e: evicted keys.</summary>
    Evicted = 1 << 9,

    /// <summary>t: streams.</summary>
    Stream = 1 << 10,

    /// <summary>d: module types.</summary>
    Module = 1 << 11,

    /// <summary>m: reads of missing keys; not part of A.</summary>
    KeyMiss = 1 << 12,

    /// <summary>n: new keys; not part of A.</summary>
    NewKey = 1 << 13,

    /// <summary>a: arrays. The letter is accepted, but no such type exists here.</summary>
    Array = 1 << 14,

    /// <summary>o: keys whose value is replaced as a whole; not part of A.</summary>
    Overwritten = 1 << 15,

    /// <summary>c: keys that get a value of another type; not part of A.</summary>
    TypeChanged = 1 << 16,

    /// <summary>S: on <c>__subkeyspace@db__:key</c>, with the fields of a hash.</summary>
    Subkeyspace = 1 << 17,

    /// <summary>T: on <c>__subkeyevent@db__:event</c>, with the fields.</summary>
    Subkeyevent = 1 << 18,

    /// <summary>I: on <c>__subkeyspaceitem@db__:key\nfield</c>, once for each field.</summary>
    SubkeyspaceItem = 1 << 19,

    /// <summary>V: on <c>__subkeyspaceevent@db__:event|key</c>, with the fields.</summary>
    SubkeyspaceEvent = 1 << 20,

    /// <summary>The channels that name fields.</summary>
    FieldChannels = Subkeyspace | Subkeyevent | SubkeyspaceItem | SubkeyspaceEvent,

    /// <summary>A: all of g$lshzxetda.</summary>
    All = Generic | String | List | Set | Hash | SortedSet | Expired | Evicted | Stream | Module | Array,
}

/// <summary>The letters of <see cref="KeyspaceEvents"/>.</summary>
public static class KeyspaceEventLetters
{
    private const string InAll = "g$lshzxetda";

    private static readonly Dictionary<char, KeyspaceEvents> Letters = new()
    {
        ['A'] = KeyspaceEvents.All,
        ['g'] = KeyspaceEvents.Generic,
        ['$'] = KeyspaceEvents.String,
        ['l'] = KeyspaceEvents.List,
        ['s'] = KeyspaceEvents.Set,
        ['h'] = KeyspaceEvents.Hash,
        ['z'] = KeyspaceEvents.SortedSet,
        ['x'] = KeyspaceEvents.Expired,
        ['e'] = KeyspaceEvents.Evicted,
        ['t'] = KeyspaceEvents.Stream,
        ['d'] = KeyspaceEvents.Module,
        ['a'] = KeyspaceEvents.Array,
        ['K'] = KeyspaceEvents.Keyspace,
        ['E'] = KeyspaceEvents.Keyevent,
        ['m'] = KeyspaceEvents.KeyMiss,
        ['n'] = KeyspaceEvents.NewKey,
        ['o'] = KeyspaceEvents.Overwritten,
        ['c'] = KeyspaceEvents.TypeChanged,
        ['S'] = KeyspaceEvents.Subkeyspace,
        ['T'] = KeyspaceEvents.Subkeyevent,
        ['I'] = KeyspaceEvents.SubkeyspaceItem,
        ['V'] = KeyspaceEvents.SubkeyspaceEvent,
    };

    /// <summary>Reads letters; false when one has no meaning.</summary>
    public static bool TryParse(string letters, out KeyspaceEvents events)
    {
        events = KeyspaceEvents.None;
        foreach (char letter in letters)
        {
            if (!Letters.TryGetValue(letter, out KeyspaceEvents found))
            {
                return false;
            }

            events |= found;
        }

        return true;
    }

    /// <summary>The letters as CONFIG GET shows them at redis-version 7.0, where A does not need a.</summary>
    public static string Format(KeyspaceEvents events) =>
        ((events | KeyspaceEvents.Array).HasFlag(KeyspaceEvents.All) ? "A" : Select(InAll, events)) + Select("KEmnocSTIV", events);

    /// <summary>
    /// The letters in Redis 8.8's order. Redis omits n, o and c when A is set. They are kept here, because CONFIG REWRITE and the shard's other nodes use this
    /// text.
    /// </summary>
    public static string FormatAsRedis8(KeyspaceEvents events) =>
        (events.HasFlag(KeyspaceEvents.All) ? "A" : Select(InAll, events)) + Select("nocKEmSTIV", events);

    private static string Select(string letters, KeyspaceEvents events) => string.Concat(letters.Where(letter => (events & Letters[letter]) != 0));
}
