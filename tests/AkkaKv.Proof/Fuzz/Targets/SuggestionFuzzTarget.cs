using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Suggestions;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>Fuzzes RESTORE payloads of suggestions. One must be refused without a trace, or give suggestions that are all found and survive a dump.</summary>
internal sealed class SuggestionFuzzTarget : IFuzzTarget
{
    public const string TargetName = "suggestions";

    private const int FooterSize = 10;

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => ["\x02\0", "\x05\0", "\x05\x01\0", "\xC3", "\xFF\xFF"];

    private Database Database => _store[0];

    private KeyValueEntry Entry => Database.Find("key"u8);

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        Database.Remove("key"u8);
        byte[] folded = new byte[Suggestion.FoldedLengthMax];
        SuggestionPages.Create(Database, "key"u8, Suggestion.Of("tea"u8, 1, "payload"u8, folded));
        for (int left = random.Next(12); left > 0; left--)
        {
            SuggestionPages.Put(Database, Entry, Suggestion.Of(Encoding.UTF8.GetBytes(random.GetString("teaTÜ", random.Next(1, 5))), left, default, folded));
        }

        return DumpPayload.Create(Entry, compress: false).ToArray();
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        Database.Remove("key"u8);
        Database.Remove("copy"u8);
        _store.ReclaimSome(int.MaxValue);
        if (input.Length < FooterSize || !DumpPayload.TryLoad(input, Database, "key"u8))
        {
            Require(Database.Count == 0, "refused, and a key is left");
        }
        else if (Entry.Type == ModuleTypes.Suggestions)
        {
            SuggestionPages pages = SuggestionPages.Of(Entry);
            var room = new RankedSuggestion[2 * pages.Count];
            Require(SuggestionRanking.FindBest(pages, default, isFuzzy: false, room) == pages.Count, "a suggestion is not found");
            Require(SuggestionRanking.FindBest(pages, "tea"u8, isFuzzy: true, room) <= pages.Count, "a suggestion is found twice");
            Require(DumpPayload.TryLoad(DumpPayload.Create(Entry, compress: false).Span, Database, "copy"u8), "what was restored and dumped is refused");
            Require(DataDigest.OfValue(Entry) == DataDigest.OfValue(Database.Find("copy"u8)), "a dump restores other suggestions");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();

    private static void Require(bool condition, string finding)
    {
        if (!condition)
        {
            throw new FuzzFindingException(finding);
        }
    }
}
