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
    private const int IndexAllVersion = 24;

    private const ulong KeepsOffsets = 0x01;
    private const ulong KeepsFields = 0x02;
    private const ulong HasStopWords = 0x08;
    private const ulong KeepsFrequencies = 0x10;
    private const ulong KeepsHighlights = 0x40;
    private const ulong HasManyTextFields = 0x80;
    private const ulong HasSynonyms = 0x100;
    private const ulong IsTemporary = 0x200;

    private byte[] _name = [];

    public string QuotedName => IncompatibleKey.Quote(_name);

    /// <summary>The commands that recreate the search index: FT.CREATE, and FT.ALIASADD for each alias. Empty if FT.CREATE cannot express the index.</summary>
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
        var isEnglish = ReadRule(create);
        create.AddIf((flags & KeepsOffsets) == 0, "NOOFFSETS").AddIf((flags & KeepsFields) == 0, "NOFIELDS").AddIf((flags & KeepsFrequencies) == 0, "NOFREQS")
            .AddIf((flags & (KeepsOffsets | KeepsHighlights)) == KeepsOffsets, "NOHL").AddIf((flags & HasManyTextFields) != 0, "MAXTEXTFIELDS");

        // Unlike all other strings, stop words are saved without a terminating zero.
        if ((flags & HasStopWords) != 0)
        {
            create.Add("STOPWORDS").AddCounted(TakeList(() => fields.TakeString().ToArray()));
        }

        if ((flags & HasSynonyms) != 0 && SkipSynonyms())
        {
            Losses.Add($"The synonyms of the search index {QuotedName} are left out, because AkkaKv does not support them");
        }

        var timeoutMs = fields.TakeNumber();
        if ((flags & IsTemporary) != 0)
        {
            create.Add("TEMPORARY").Add(timeoutMs / 1000);
        }

        var aliases = TakeList(fields.TakeText);

        // Skip a search index whose language is not English, because the numeric codes of other languages differ between versions of Redis's search module.
        if (!isEnglish)
        {
            Losses.Add($"The search index {QuotedName} is left out, because its LANGUAGE is not English");
            return;
        }

        Requests.Add([.. create.Add("SCHEMA").Words, .. schema.Words]);
        Requests.AddRange(aliases.Select(alias => (byte[][])["FT.ALIASADD"u8.ToArray(), alias, _name]));
    }

    /// <summary>Reads the part of a saved search index definition that selects the keys to index. Returns whether the index's language is English.</summary>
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

            // FT.CREATE refuses these two options, but Redis sets them by itself: early versions always, later ones when FT.ADD uses them.
            var text = fields.TakeText();
            if ((option, Encoding.Latin1.GetString(text)) is not (("LANGUAGE_FIELD", "__language") or ("PAYLOAD_FIELD", "__payload")))
            {
                create.Add(option).Add(text);
            }
            else if (fields.Version > DefaultFieldsVersionMax)
            {
                Losses.Add($"The {option} of the search index {QuotedName} is left out, because AkkaKv does not support it");
            }
        }

        create.Add("SCORE").Add(fields.TakeDouble());
        var language = fields.TakeNumber();

        // Skip the saved INDEXALL option. It only speeds up the match-all query (*) and does not affect results.
        if (fields.Version >= IndexAllVersion)
        {
            fields.TakeNumber();
        }

        return language == 0;
    }

    /// <summary>Skips the synonyms, each a word with a list of its groups. Returns whether there were any.</summary>
    private bool SkipSynonyms()
    {
        var words = fields.TakeNumber();
        for (var left = words; left > 0; left--)
        {
            fields.TakeString();
            TakeList(fields.TakeText);
        }

        return words > 0;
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
