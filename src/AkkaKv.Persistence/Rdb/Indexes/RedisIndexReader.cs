using System.Text;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb.Indexes;

/// <summary>
/// Converts one index, as Redis's search module saves it, into the requests that create it. FT.CREATE later decides whether their options are supported.
/// </summary>
/// <remarks>
/// Supports the index encoding versions 17 to 27 (RediSearch 2.0 to Redis 8), and reads a later version as 27. Every saved field is tagged with its type, so a
/// changed layout causes an <see cref="InvalidDataException"/>.
/// </remarks>
internal sealed class RedisIndexReader(RdbModuleFieldBuffer fields)
{
    private const int OldestVersion = 17;
    private const int DefaultFieldsVersionMax = 18;
    private const int LanguageCodesVersion = 21;
    private const int IndexAllVersion = 24;

    private const ulong KeepsOffsets = 0x01;
    private const ulong KeepsFields = 0x02;
    private const ulong HasStopWords = 0x08;
    private const ulong KeepsFrequencies = 0x10;
    private const ulong KeepsHighlights = 0x40;
    private const ulong HasManyTextFields = 0x80;
    private const ulong HasSynonyms = 0x100;
    private const ulong IsTemporary = 0x200;

    // The languages by Redis's numbers for them. Releases before RediSearch 2.6 numbered them differently.
    private static readonly string[] Languages =
    [
        "english", "arabic", "basque", "catalan", "chinese", "danish", "dutch", "finnish", "french", "german", "greek", "hindi", "hungarian", "italian",
        "indonesian", "irish", "lithuanian", "nepali", "norwegian", "portuguese", "romanian", "russian", "spanish", "swedish", "tamil", "turkish", "armenian",
        "serbian", "yiddish", "tagalog", "malay",
    ];

    private byte[] _name = [];

    public string QuotedName => IncompatibleKey.Quote(_name);

    /// <summary>The commands that recreate the search index: FT.CREATE, FT.ALIASADD and FT.SYNUPDATE. Empty if they cannot express the index.</summary>
    public List<byte[][]> Requests { get; } = [];

    /// <inheritdoc cref="SavedIndexes.Losses"/>
    public List<string> Losses { get; } = [];

    /// <exception cref="InvalidDataException">The module's saved data do not describe a search index.</exception>
    public void Read()
    {
        _name = fields.TakeText();
        if (fields.Version < OldestVersion)
        {
            throw new InvalidDataException("the encoding is too old");
        }

        var flags = fields.TakeNumber();
        var schema = new RequestArgumentList();
        for (var left = fields.TakeNumber(); left > 0; left--)
        {
            RedisIndexSchemaFieldReader.Read(fields, schema);
        }

        var create = new RequestArgumentList().Add("FT.CREATE").Add(_name);
        var hasKnownLanguage = ReadRule(create);
        create.AddIf((flags & KeepsOffsets) == 0, "NOOFFSETS").AddIf((flags & KeepsFields) == 0, "NOFIELDS").AddIf((flags & KeepsFrequencies) == 0, "NOFREQS")
            .AddIf((flags & (KeepsOffsets | KeepsHighlights)) == KeepsOffsets, "NOHL").AddIf((flags & HasManyTextFields) != 0, "MAXTEXTFIELDS");

        // Unlike all other strings, stop words are saved without a terminating zero.
        if ((flags & HasStopWords) != 0)
        {
            create.Add("STOPWORDS").AddCounted(TakeList(() => fields.TakeString().ToArray()));
        }

        var synonyms = (flags & HasSynonyms) != 0 ? ReadSynonyms() : [];
        var timeoutMs = fields.TakeNumber();
        if ((flags & IsTemporary) != 0)
        {
            create.Add("TEMPORARY").Add(timeoutMs / 1000);
        }

        var aliases = TakeList(fields.TakeText);

        if (!hasKnownLanguage)
        {
            Losses.Add($"The search index {QuotedName} is left out, because its LANGUAGE cannot be told from Redis's encoding {fields.Version}");
            return;
        }

        Requests.Add([.. create.Add("SCHEMA").Words, .. schema.Words]);
        Requests.AddRange(aliases.Select(alias => (byte[][])["FT.ALIASADD"u8.ToArray(), alias, _name]));
        Requests.AddRange(synonyms);
    }

    /// <summary>Reads the part of a saved search index definition that selects the keys to index. Returns whether the index's language is known.</summary>
    private bool ReadRule(RequestArgumentList create)
    {
        create.Add("ON").Add(fields.TakeText());
        if (TakeList(fields.TakeText) is { Count: > 0 } prefixes)
        {
            create.Add("PREFIX").AddCounted(prefixes);
        }

        foreach (var option in (string[])["FILTER", "LANGUAGE_FIELD", "SCORE_FIELD", "PAYLOAD_FIELD"])
        {
            if (fields.TakeNumber() == 0)
            {
                continue;
            }

            // Early versions give these two to every index, whether or not its documents have such fields.
            var text = fields.TakeText();
            if (fields.Version > DefaultFieldsVersionMax
                || (option, Encoding.Latin1.GetString(text)) is not (("LANGUAGE_FIELD", "__language") or ("PAYLOAD_FIELD", "__payload")))
            {
                create.Add(option).Add(text);
            }
        }

        create.Add("SCORE").Add(fields.TakeDouble());
        var language = fields.TakeNumber();

        // Skip the saved INDEXALL option. It only speeds up the match-all query (*) and does not affect results.
        if (fields.Version >= IndexAllVersion)
        {
            fields.TakeNumber();
        }

        if (language == 0 || fields.Version < LanguageCodesVersion || language >= (ulong)Languages.Length)
        {
            return language == 0;
        }

        create.Add("LANGUAGE").Add(Languages[language]);
        return true;
    }

    /// <summary>Reads the synonyms, each a word with a list of its groups, as one FT.SYNUPDATE for each group.</summary>
    private List<byte[][]> ReadSynonyms()
    {
        var requests = new SortedDictionary<string, RequestArgumentList>(StringComparer.Ordinal);
        for (var left = fields.TakeNumber(); left > 0; left--)
        {
            var word = fields.TakeText();
            foreach (var group in TakeList(fields.TakeText))
            {
                var name = Encoding.Latin1.GetString(group);
                requests.TryAdd(name, new RequestArgumentList().Add("FT.SYNUPDATE").Add(_name).Add(group).Add("SKIPINITIALSCAN"));
                requests[name].Add(word);
            }
        }

        return [.. requests.Values.Select(request => request.Words.ToArray())];
    }

    private List<byte[]> TakeList(Func<byte[]> take)
    {
        var items = new List<byte[]>();
        for (var left = fields.TakeNumber(); left > 0; left--)
        {
            items.Add(take());
        }

        return items;
    }
}
