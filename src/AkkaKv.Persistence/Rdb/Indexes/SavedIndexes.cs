using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb.Indexes;

/// <summary>
/// The search index definitions found in an RDB file, either in AkkaKv's auxiliary field or in the data saved by Redis's or Valkey's search module.
/// </summary>
/// <remarks>
/// The field akkakv-search-indexes has the FT.CREATE, FT.ALIASADD and FT.DICTADD requests, with the synonyms as the option _SYNONYMS of the first. A file
/// without indexes has no such field. A definition in it that this release refuses stops the load.
/// </remarks>
public sealed class SavedIndexes
{
    private const string IndexesType = "ft_index0";
    private const string DictionariesType = "scdtype00";
    private const string ValkeyType = "Vk-Search";
    private const int LossesMax = 1_000;

    private readonly List<string> _losses = [];
    private readonly List<string> _notices = [];

    /// <summary>The commands that recreate the saved indexes and dictionaries. An index comes before its aliases and synonyms.</summary>
    public List<byte[][]> Requests { get; } = [];

    /// <summary>Whether the search indexes were saved by Redis, which supports index options that AkkaKv refuses.</summary>
    public bool AreFromRedis { get; private set; }

    /// <summary>One message for each part of a module's data that was left out, here or by the replica that wrote the snapshot.</summary>
    public IReadOnlyList<string> Losses => _losses;

    /// <summary>One message for each kind of value that was loaded in another form, without any loss.</summary>
    public IReadOnlyList<string> Notices => _notices;

    /// <summary>The name of the auxiliary field, whose value is an <see cref="IndexDefinitionsPayload"/>.</summary>
    internal static ReadOnlySpan<byte> AuxName => "akkakv-search-indexes"u8;

    internal void ReadAux(ReadOnlySpan<byte> value) =>
        Requests.AddRange(IndexDefinitionsPayload.Read(value) ?? throw new RdbRefusedException("definitions of search indexes that are damaged"));

    /// <summary>
    /// Returns whether the module data that follow in the RDB belong to a search module. <paramref name="fields"/> is the collector to fill and pass to
    /// <see cref="ReadModule"/>, or null if the data are to be skipped.
    /// </summary>
    internal bool TryBeginModule(string type, int version, out RdbModuleFieldBuffer? fields)
    {
        fields = type is IndexesType or DictionariesType ? new RdbModuleFieldBuffer(version) : null;
        if (type == ValkeyType)
        {
            _losses.Add($"The search indexes of Valkey ({ValkeyType}) are left out, if there are any. Create them again with FT.CREATE");
        }

        return fields is not null || type == ValkeyType;
    }

    internal void ReadModule(string type, RdbModuleFieldBuffer fields)
    {
        try
        {
            // Some versions of the search module save an empty record, without even an index count.
            var count = fields.IsEmpty ? 0 : fields.TakeNumber();
            if (count > 0 && type == DictionariesType)
            {
                ReadDictionaries(fields, count);
            }
            else if (count > 0)
            {
                ReadIndexes(fields, count);
            }
        }
        catch (InvalidDataException)
        {
            _losses.Add($"The data of the search module's type {type} is left out, because its version {fields.Version} cannot be read");
        }
    }

    internal void AddNotice(string notice) => _notices.Add(notice);

    internal void AddLoss(string loss)
    {
        if (_losses.Count < LossesMax && !_losses.Contains(loss))
        {
            _losses.Add(loss);
        }
    }

    /// <summary>A dictionary is its name and its words, each with a score that is always 1.</summary>
    private void ReadDictionaries(RdbModuleFieldBuffer fields, ulong count)
    {
        AreFromRedis = true;
        for (; count > 0; count--)
        {
            var request = new RequestArgumentList().Add("FT.DICTADD").Add(fields.TakeText());
            for (var left = fields.TakeNumber(); left > 0; left--)
            {
                request.Add(fields.TakeText());
                fields.TakeDouble();
            }

            if (request.Words.Count > 2)
            {
                Requests.Add([.. request.Words]);
            }
        }
    }

    private void ReadIndexes(RdbModuleFieldBuffer fields, ulong count)
    {
        AreFromRedis = true;
        for (; count > 0; count--)
        {
            var index = new RedisIndexReader(fields);
            try
            {
                index.Read();
            }
            catch (InvalidDataException)
            {
                // All search indexes after an unreadable one are lost too, because the RDB does not mark where the next definition begins.
                _losses.Add($"The search index {index.QuotedName} and {count - 1} after it are left out, because Redis's encoding {fields.Version} cannot be "
                    + $"read. Create them again with FT.CREATE");
                return;
            }

            Requests.AddRange(index.Requests);
            _losses.AddRange(index.Losses);
        }
    }
}
