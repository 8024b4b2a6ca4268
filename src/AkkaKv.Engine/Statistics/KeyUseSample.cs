using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Statistics;

/// <summary>The keys of some scripts and transactions that use several slots, for the <see cref="KeyGroupFinder"/>. Adding one allocates nothing.</summary>
internal sealed class KeyUseSample
{
    private const int RequestsMax = 128;
    private const int KeysPerRequestMax = 24;

    /// <summary>The sample also ends after so many commands, which bounds its cost where no request qualifies.</summary>
    private const int CommandsMax = 50_000;

    /// <summary>One more than a prefix can have, so that a key that was cut off does not seem to end within one.</summary>
    private const int KeyBytesMax = KeyPlacement.PrefixLengthMax + 1;

    private readonly List<(int Position, KeySpec Spec)> _positions = [];
    private readonly byte[] _names = new byte[RequestsMax * KeysPerRequestMax * KeyBytesMax];
    private readonly byte[] _lengths = new byte[RequestsMax * KeysPerRequestMax];
    private readonly int[] _keyCounts = new int[RequestsMax];

    /// <summary>The slots of the request that is being added.</summary>
    private readonly List<int> _slots = new(KeysPerRequestMax);
    private readonly HashSet<int> _ruledSlots = new(KeyPlacement.RulesMax);
    private KeyPlacement _rules = KeyPlacement.None;
    private int _commands;

    /// <summary>The number of requests.</summary>
    public int Count { get; private set; }

    public bool IsFull => Count == RequestsMax || _commands >= CommandsMax;

    /// <summary>The slots of the rules that have matched a key, also in requests that were not kept.</summary>
    public IReadOnlySet<int> RuledSlots => _ruledSlots;

    /// <summary>Empties the sample.</summary>
    public void Restart(KeyPlacement rules)
    {
        (_rules, Count, _commands) = (rules, 0, 0);
        _ruledSlots.Clear();
        _slots.Clear();
    }

    /// <summary>Adds the keys of a script, or of a command that one or a transaction has run.</summary>
    public void AddKeys(CommandRow row, in RequestArguments command)
    {
        _positions.Clear();
        if (!IsFull && row.Keys.Count > 0 && CommandKeyExtractor.TryFind(row, command, _positions))
        {
            _commands++;
            foreach ((int position, _) in _positions)
            {
                AddKey(command[position]);
            }
        }
    }

    /// <summary>Adds a key of the present request, unless it has a hash tag, which no rule overrides.</summary>
    public void AddKey(ReadOnlySpan<byte> key)
    {
        if (IsFull || _slots.Count == KeysPerRequestMax || !KeyPlacement.Matches([], key) || _rules.SlotOf(key) is var slot && _slots.Contains(slot))
        {
            return;
        }

        if (_rules.FindRuleFor(key) is not null)
        {
            _ruledSlots.Add(slot);
        }

        int index = (Count * KeysPerRequestMax) + _slots.Count;
        _lengths[index] = (byte)Math.Min(key.Length, KeyBytesMax);
        key[.._lengths[index]].CopyTo(_names.AsSpan(index * KeyBytesMax));
        _slots.Add(slot);
    }

    /// <summary>Ends the present request. It is kept only if it is an application's, and has several slots.</summary>
    public void EndRequest(bool isOfApplication)
    {
        if (isOfApplication && _slots.Count > 1)
        {
            _keyCounts[Count++] = _slots.Count;
        }

        _slots.Clear();
    }

    /// <summary>The beginnings of each request's keys, with one character for a byte.</summary>
    public List<string[]> ListRequests() =>
    [
        .. Enumerable.Range(0, Count).Select(request => Enumerable.Range(request * KeysPerRequestMax, _keyCounts[request])
            .Select(index => Encoding.Latin1.GetString(_names, index * KeyBytesMax, _lengths[index])).ToArray()),
    ];
}
