using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb.Indexes;

/// <summary>Reads one field of an index schema in the RDB format of Redis's search module, and converts it to the equivalent FT.CREATE arguments.</summary>
internal static class RedisIndexSchemaFieldReader
{
    // The versions of the search module's encoding that introduced each field attribute.
    private const int PathVersion = 18;
    private const int VectorSizeVersion = 20;
    private const int MultiVectorVersion = 21;
    private const int CoordinatesVersion = 23;
    private const int EpsilonVersion = 25;
    private const int RerankVersion = 27;

    private const ulong Sortable = 0x01;
    private const ulong NoStem = 0x02;
    private const ulong NoIndex = 0x04;
    private const ulong Phonetic = 0x08;
    private const ulong Unnormalized = 0x20;
    private const ulong SuffixTrie = 0x40;
    private const ulong IndexEmpty = 0x100;
    private const ulong IndexMissing = 0x200;

    private const ulong CaseSensitive = 0x01;

    private static readonly string[] VectorTypes = ["FLOAT32", "FLOAT64", "BFLOAT16", "FLOAT16", "INT8", "UINT8", "INT32", "INT64"];
    private static readonly string[] Metrics = ["L2", "IP", "COSINE"];

    private enum RedisIndexFieldType : ulong
    {
        Text = 1,
        Numeric = 2,
        Geo = 4,
        Tag = 8,
        Vector = 16,
        Shape = 32,
    }

    private enum SavedVectorAlgorithm : ulong
    {
        Flat,
        Hnsw,

        /// <summary>A tiered vector index: a write buffer in front of one of the graph algorithms.</summary>
        Tiered,
        Vamana,
    }

    /// <summary>Reads a string and strips its terminating zero.</summary>
    public static byte[] TakeText(this RdbModuleFieldBuffer fields) =>
        fields.TakeString() is [.. var text, 0] ? text.ToArray() : throw new InvalidDataException("a string does not end");

    /// <exception cref="InvalidDataException">The module's saved data do not describe a schema field.</exception>
    public static void Read(RdbModuleFieldBuffer fields, RequestArgumentList words)
    {
        var name = fields.TakeText();
        if (fields.Version >= PathVersion && fields.TakeNumber() == 1)
        {
            words.Add(fields.TakeText()).Add("AS");
        }

        words.Add(name);
        var (kind, options) = ((RedisIndexFieldType)fields.TakeNumber(), fields.TakeNumber());

        // Skip the field's index among the sortable fields.
        Skip(fields, 1);
        ReadKind(fields, kind, words);
        words.AddIf(Has(NoStem), "NOSTEM").AddIf(Has(Phonetic), "PHONETIC", "dm:en").AddIf(Has(SuffixTrie), "WITHSUFFIXTRIE")
            .AddIf(Has(IndexEmpty), "INDEXEMPTY").AddIf(Has(IndexMissing), "INDEXMISSING")
            .AddIf(Has(Sortable), "SORTABLE").AddIf(Has(Sortable) && Has(Unnormalized), "UNF").AddIf(Has(NoIndex), "NOINDEX");

        bool Has(ulong option) => (options & option) != 0;
    }

    private static void ReadKind(RdbModuleFieldBuffer fields, RedisIndexFieldType kind, RequestArgumentList words)
    {
        switch (kind)
        {
            case RedisIndexFieldType.Text:
                // Skip the number that gives this field's position among the schema's TEXT fields.
                Skip(fields, 1);
                words.Add("TEXT").Add("WEIGHT").Add(fields.TakeDouble());
                break;
            case RedisIndexFieldType.Tag:
                words.Add("TAG").AddIf((fields.TakeNumber() & CaseSensitive) != 0, "CASESENSITIVE");
                if (fields.TakeString() is [not 0] separator)
                {
                    words.Add("SEPARATOR").Add(separator.ToArray());
                }

                break;
            case RedisIndexFieldType.Numeric or RedisIndexFieldType.Geo:
                words.Add(kind == RedisIndexFieldType.Geo ? "GEO" : "NUMERIC");
                break;
            case RedisIndexFieldType.Vector:
                ReadVector(fields, words);
                break;
            case RedisIndexFieldType.Shape:
                words.Add("GEOSHAPE").Add(fields.Version >= CoordinatesVersion && fields.TakeNumber() != 0 ? "SPHERICAL" : "FLAT");
                break;
            default:
                throw new InvalidDataException("a field has an unknown type");
        }
    }

    private static void ReadVector(RdbModuleFieldBuffer fields, RequestArgumentList words)
    {
        var version = fields.Version;
        Skip(fields, version >= VectorSizeVersion ? 1 : 0);
        var algorithm = (SavedVectorAlgorithm)fields.TakeNumber();
        if (algorithm == SavedVectorAlgorithm.Tiered)
        {
            algorithm = (SavedVectorAlgorithm)fields.TakeNumber();

            // Skip the tiered vector index's threshold setting.
            Skip(fields, 1);
        }

        var attributes = new RequestArgumentList().Add("TYPE").Add(TakeName(fields, VectorTypes)).Add("DIM").Add(fields.TakeNumber()).Add("DISTANCE_METRIC")
            .Add(TakeName(fields, Metrics));

        // Skip the multi-vector flag, which can be derived from the field's JSON path. Older encoding versions also store allocation sizes, which are skipped
        // as well.
        Skip(fields, version >= MultiVectorVersion ? 1 : 0);
        words.Add("VECTOR");
        switch (algorithm)
        {
            case SavedVectorAlgorithm.Flat:
                Skip(fields, version < EpsilonVersion ? 2 : 0);
                words.Add("FLAT");
                break;
            case SavedVectorAlgorithm.Hnsw:
                Skip(fields, version < EpsilonVersion ? 1 : 0);
                attributes.Add("M").Add(fields.TakeNumber()).Add("EF_CONSTRUCTION").Add(fields.TakeNumber()).Add("EF_RUNTIME").Add(fields.TakeNumber());
                if (version >= EpsilonVersion && fields.TakeDouble() is > 0 and var epsilon)
                {
                    attributes.Add("EPSILON").Add(epsilon);
                }

                Skip(fields, version >= RerankVersion ? 1 : 0);
                words.Add("HNSW");
                break;
            case SavedVectorAlgorithm.Vamana:
                // Skip the SVS-VAMANA index's compression, graph sizes and epsilon. They tune another algorithm than the one that stands in for it.
                Skip(fields, 5);
                fields.TakeDouble();
                words.Add("SVS-VAMANA");
                break;
            default:
                throw new InvalidDataException("a vector field has an unknown algorithm");
        }

        words.AddCounted(attributes.Words);
    }

    private static string TakeName(RdbModuleFieldBuffer fields, string[] names) =>
        fields.TakeNumber() is var number && number < (ulong)names.Length
            ? names[number]
            : throw new InvalidDataException("a vector field has an unknown type or metric");

    private static void Skip(RdbModuleFieldBuffer fields, int numbers)
    {
        for (; numbers > 0; numbers--)
        {
            fields.TakeNumber();
        }
    }
}
