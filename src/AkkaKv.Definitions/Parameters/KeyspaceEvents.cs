namespace AkkaKv.Definitions.Parameters;

/// <summary>Which keyspace events are published (<c>notify-keyspace-events</c>); each has its letter.</summary>
[Flags]
public enum KeyspaceEvents
{
    /// <summary>No keyspace events are published.</summary>
    None = 0,

    /// <summary>Flag K: publish events on <c>__keyspace@db__:key</c>.</summary>
    Keyspace = 1 << 0,

    /// <summary>Flag E: publish events on <c>__keyevent@db__:event</c>.</summary>
    Keyevent = 1 << 1,

    /// <summary>Flag g: keyspace events of commands that work on keys of any type.</summary>
    Generic = 1 << 2,

    /// <summary>Flag $: keyspace events of string commands.</summary>
    String = 1 << 3,

    /// <summary>Flag l: keyspace events of list commands.</summary>
    List = 1 << 4,

    /// <summary>Flag s: keyspace events of set commands.</summary>
    Set = 1 << 5,

    /// <summary>Flag h: keyspace events of hash commands.</summary>
    Hash = 1 << 6,

    /// <summary>Flag z: keyspace events of sorted set commands.</summary>
    SortedSet = 1 << 7,

    /// <summary>Flag x: keyspace events for expired keys.</summary>
    Expired = 1 << 8,

    /// <summary>Flag e: keyspace events for evicted keys.</summary>
    Evicted = 1 << 9,

    /// <summary>Flag t: keyspace events of stream commands.</summary>
    Stream = 1 << 10,

    /// <summary>Flag d: keyspace events of module types.</summary>
    Module = 1 << 11,

    /// <summary>Flag m: keyspace events for reads of missing keys; not included in flag A.</summary>
    KeyMiss = 1 << 12,

    /// <summary>Flag n: keyspace events for new keys; not included in flag A.</summary>
    NewKey = 1 << 13,

    /// <summary>Flag a: keyspace events of arrays.</summary>
    Array = 1 << 14,

    /// <summary>Flag o: keyspace events for keys whose value is replaced as a whole; not included in flag A.</summary>
    Overwritten = 1 << 15,

    /// <summary>Flag c: keyspace events for keys that get a value of another type; not included in flag A.</summary>
    TypeChanged = 1 << 16,

    /// <summary>Flag S: publish events on <c>__subkeyspace@db__:key</c>, with the names of the hash fields.</summary>
    Subkeyspace = 1 << 17,

    /// <summary>Flag T: publish events on <c>__subkeyevent@db__:event</c>, with the names of the hash fields.</summary>
    Subkeyevent = 1 << 18,

    /// <summary>Flag I: publish events on <c>__subkeyspaceitem@db__:key\nfield</c>, once for each hash field.</summary>
    SubkeyspaceItem = 1 << 19,

    /// <summary>Flag V: publish events on <c>__subkeyspaceevent@db__:event|key</c>, with the names of the hash fields.</summary>
    SubkeyspaceEvent = 1 << 20,

    /// <summary>All keyspace event channels that name hash fields.</summary>
    FieldChannels = Subkeyspace | Subkeyevent | SubkeyspaceItem | SubkeyspaceEvent,

    /// <summary>Flag A: shorthand for the keyspace event flags g$lshzxetda.</summary>
    All = Generic | String | List | Set | Hash | SortedSet | Expired | Evicted | Stream | Module | Array,
}

/// <summary>Parses and formats the flag letters of <c>notify-keyspace-events</c>.</summary>
public static class KeyspaceEventLetters
{
    private const string LettersOfAllFlag = "g$lshzxetda";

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

    /// <summary>Parses the flag letters of <c>notify-keyspace-events</c>; false if a letter is unknown.</summary>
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

    /// <summary>Formats keyspace event flags as CONFIG GET shows them at redis-version 7.0, where flag A is shown even if flag a is off.</summary>
    public static string Format(KeyspaceEvents events) =>
        ((events | KeyspaceEvents.Array).HasFlag(KeyspaceEvents.All) ? "A" : Select(LettersOfAllFlag, events)) + Select("KEmnocSTIV", events);

    /// <summary>
    /// Formats keyspace event flags in Redis 8.8's order. Redis omits n, o and c when A is set; AkkaKv keeps them, because CONFIG REWRITE and the shard's other
    /// nodes use this text.
    /// </summary>
    public static string FormatAsRedis8(KeyspaceEvents events) =>
        (events.HasFlag(KeyspaceEvents.All) ? "A" : Select(LettersOfAllFlag, events)) + Select("nocKEmSTIV", events);

    private static string Select(string letters, KeyspaceEvents events) => string.Concat(letters.Where(letter => (events & Letters[letter]) != 0));
}
