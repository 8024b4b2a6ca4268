using System.Buffers;
using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Platform;
using AkkaKv.Tests.Persistence;
using static AkkaKv.Tests.Search.Definitions.RedisSearchRdbSamples;

namespace AkkaKv.Tests.Search.Definitions;

/// <summary>Tests how search index definitions are stored in RDB files written by AkkaKv, Redis and Valkey.</summary>
public sealed class SavedIndexesTests : IDisposable
{
    private static readonly byte[] LaterKey = HandWrittenRdbBuilder.Key(0, "later", HandWrittenRdbBuilder.Text("value"));
    private static readonly object[] Price = Field("price", 2, 0);

    private static readonly object[] Shop =
    [
        "shop", 0x4b, 4,
        new object[] { "title", 1, "$.title", 1, 0x343, 0, 0, 2.5 },
        new object[] { "tags", 1, "$.tags[*]", 8, 0x21, 1, 3, new byte[1] },
        new object[] { "kind", 1, "$.kind", 8, 0, -1, 2, ";"u8.ToArray() },
        new object[] { "place", 1, "$.place", 4, 0x04, -1 },
        "JSON", 2, "a:", "b:", 1, "@kind!='x'", 0, 1, "$.rank", 0, 0.5, 0, 0,
        2, "foo"u8.ToArray(), "bar"u8.ToArray(), 0, 2, "current", "store",
    ];

    private KeyValueStore _store = new(1, hashSeed: 1);

    public void Dispose() => _store.Dispose();

    [Fact]
    public void An_index_saved_by_Redis_is_converted_to_commands_however_the_file_is_split()
    {
        var file = File(SavedAs(25, Shop, Plain("second", 25, Price)), LaterKey);
        foreach (var size in (int[])[1, 7, file.Length])
        {
            var saved = Load(file, size);
            Assert.Equal(
                [
                    "FT.CREATE shop ON JSON PREFIX 2 a: b: FILTER @kind!='x' SCORE_FIELD $.rank SCORE 0.5 NOFREQS STOPWORDS 2 foo bar SCHEMA "
                    + "$.title AS title TEXT WEIGHT 2.5 NOSTEM WITHSUFFIXTRIE INDEXEMPTY INDEXMISSING SORTABLE $.tags[*] AS tags TAG CASESENSITIVE "
                    + "SORTABLE UNF "
                    + "$.kind AS kind TAG SEPARATOR ; $.place AS place GEO NOINDEX",
                    "FT.ALIASADD current shop",
                    "FT.ALIASADD store shop",
                    "FT.CREATE second ON HASH PREFIX 1  SCORE 1 SCHEMA price NUMERIC",
                ],
                Lines(saved.Requests));
            Assert.Empty(IndexDefinitionSet.Of(saved).SkipErrors);
            Assert.Equal(1, _store[0].Count);
        }
    }

    [Fact]
    public void A_temporary_index_of_Redis_keeps_its_time()
    {
        var saved = Load(File(SavedAs(25, ["i", 0x253, 1, Price, Rule(25), 90_000, 0])));
        Assert.Contains(" TEMPORARY 90 ", Assert.Single(Lines(IndexDefinitionSet.Of(saved).Requests)));
    }

    [Theory]
    [InlineData(19, new object[] { 0, 0, 3, 2, 1024, 1024 }, "FLAT 6 TYPE FLOAT32 DIM 3 DISTANCE_METRIC COSINE")]
    [InlineData(
        21, new object[] { 24, 1, 1, 3, 0, 0, 1024, 8, 100, 20 }, "HNSW 12 TYPE FLOAT64 DIM 3 DISTANCE_METRIC L2 M 8 EF_CONSTRUCTION 100 EF_RUNTIME 20")]
    [InlineData(24, new object[] { 12, 0, 0, 3, 1, 0, 1024, 1024 }, "FLAT 6 TYPE FLOAT32 DIM 3 DISTANCE_METRIC IP")]
    [InlineData(24, new object[] { 6, 2, 1, 0, 3, 3, 2, 0, 1024, 8, 100, 20 },
        "HNSW 12 TYPE FLOAT16 DIM 3 DISTANCE_METRIC COSINE M 8 EF_CONSTRUCTION 100 EF_RUNTIME 20")]
    [InlineData(25, new object[] { 12, 0, 0, 3, 1, 0 }, "FLAT 6 TYPE FLOAT32 DIM 3 DISTANCE_METRIC IP")]
    [InlineData(25, new object[] { 12, 2, 1, 0, 0, 3, 0, 0, 8, 100, 20, 0.5 },
        "HNSW 14 TYPE FLOAT32 DIM 3 DISTANCE_METRIC L2 M 8 EF_CONSTRUCTION 100 EF_RUNTIME 20 EPSILON 0.5")]
    [InlineData(27, new object[] { 12, 2, 1, 0, 0, 3, 0, 0, 8, 100, 20, 0.0, 1 },
        "HNSW 12 TYPE FLOAT32 DIM 3 DISTANCE_METRIC L2 M 8 EF_CONSTRUCTION 100 EF_RUNTIME 20")]
    public void A_vector_field_is_read_in_each_encoding(int version, object[] saved, string expected)
    {
        var indexes = Load(File(SavedAs(version, Plain("i", version, Field("v", 16, 0, saved), Price))));
        Assert.EndsWith($"SCHEMA v VECTOR {expected} price NUMERIC", Assert.Single(Lines(indexes.Requests)));
        Assert.Equal(1, IndexDefinitionSet.Of(indexes).Count);
    }

    [Fact]
    public void Unsupported_indexes_are_named_and_everything_else_is_loaded()
    {
        var indexes = IndexDefinitionSet.Of(Load(File(
            ModuleData("scdtype00", 1),
            SavedAs(
                25,
                Plain("shapes", 25, Field("area", 32, 0, 1)),
                Plain("sounds", 25, Field("name", 1, 8, 0, 1.0)),
                Plain("vamana", 25, Field("v", 16, 0, 12, 2, 3, 0, 0, 3, 0, 0, 0, 32, 200, 0, 10, 0.01)),
                ["german", UsualFlags, 1, Price, Rule(25, language: 9), 0, 0],
                ["malay", UsualFlags, 1, Price, Rule(25, language: 30), 0, 0],
                ["tamil", UsualFlags, 1, Price, Rule(25, language: 24), 0, 0],
                ["similar", UsualFlags | 0x100, 1, Price, Rule(25), 1, "car", 2, "g1", "g2", 0, 0]),
            SavedAs(19, [["early", UsualFlags, 1, Price, Rule(19, language: 9), 0, 0]]),
            [252, .. HandWrittenRdbBuilder.Int64(long.MaxValue / 2), .. ModuleKey("hints", "trietype0", 1, "hello", 1.0, "")],
            LaterKey,
            ModuleData("scdtype00", 1, 1, "words", 1, "hello", 1.0),
            ModuleData("Vk-Search", 1, 1, "anything"))));

        string[] kept =
        [
            "LANGUAGE german ", "LANGUAGE malay ", "area GEOSHAPE SPHERICAL", "_SYNONYMS 4 car g1 car g2 ", "name TEXT PHONETIC dm:en", "VECTOR SVS-VAMANA ",
            "FT.DICTADD words hello",
        ];
        Assert.Equal(kept.Length, indexes.Requests.Count);
        Assert.All(kept.Zip(Lines(indexes.Requests)), pair => Assert.Contains(pair.First, pair.Second));
        string[] named = ["\"early\"", "Valkey", "\"tamil\""];
        Assert.Equal(named.Length, indexes.SkipErrors.Count);
        Assert.All(named.Zip(indexes.SkipErrors), pair => Assert.Contains(pair.First, pair.Second));
        Assert.Equal(2, _store[0].Count);
        Assert.Equal(Database.NoExpiry, _store[0].Find("later"u8).ExpireAtMs);
    }

    [Theory]
    [InlineData(18, "SCORE_FIELD __score")]
    [InlineData(23, "LANGUAGE_FIELD __language SCORE_FIELD __score PAYLOAD_FIELD __payload")]
    public void Of_the_fields_that_Redis_sets_by_itself_the_score_is_always_kept(int version, string kept)
    {
        object[] index = ["i", UsualFlags, 1, Price, "HASH", 0, 0, 1, "__language", 1, "__score", 1, "__payload", 1.0, 0, 0, 0];
        var saved = Load(File(SavedAs(version, index)));
        Assert.Equal([$"FT.CREATE i ON HASH {kept} SCORE 1 SCHEMA price NUMERIC"], Lines(saved.Requests));
        Assert.Empty(saved.Losses);
    }

    [Fact]
    public void The_data_of_an_unknown_module_count_as_a_loss() =>
        Assert.Contains("GearsType", Assert.Single(Load(File(ModuleData("GearsType", 1, 1), LaterKey)).Losses));

    [Fact]
    public void An_encoding_that_has_changed_is_named_with_the_index_at_which_reading_ends()
    {
        var saved = Load(File(SavedAs(40, Plain("old", 40, Price), Plain("new", 40, Field("price", 2, 0, 1.5)), Plain("last", 40, Price)), LaterKey));
        Assert.Single(saved.Requests);
        Assert.StartsWith("The search index \"new\" and 1 after it are left out", Assert.Single(saved.Losses));
        Assert.Equal(1, _store[0].Count);
    }

    [Fact]
    public void Damaged_definitions_of_Redis_are_left_out_or_refused_as_damage()
    {
        var (random, intact, taken) = (new Random(1), File(SavedAs(25, Shop)), 0);
        for (var round = 0; round < 1_000; round++)
        {
            byte[] file = [.. intact];
            file[random.Next(9, file.Length)] = (byte)random.Next(round % 2 == 0 ? 8 : 256);
            Assert.True(Record.Exception(() => taken += IndexDefinitionSet.Of(Load(file)).Count) is null or RdbFormatException);
        }

        Assert.InRange(taken, 100, 900);
    }

    [Fact]
    public void Our_definitions_are_one_auxiliary_field_that_a_file_without_indexes_lacks()
    {
        var requests = IndexDefinitionSet.Of(Load(File(SavedAs(25, Shop)))).Requests;
        var file = Save(requests);
        Assert.Equal(Lines(requests), Lines(IndexDefinitionSet.Of(Load(file)).Requests));
        Assert.Contains("akkakv-search-indexes", Assert.Single(RdbSamples.Read(file).Records.Except(RdbSamples.Read(Save([])).Records)));
        Assert.DoesNotContain("search", Encoding.Latin1.GetString(Save([])));
    }

    [Fact]
    public void A_definition_of_a_later_release_stops_the_load()
    {
        var saved = Load(Save([[.. "FT.CREATE i LANGUAGE tamil SCHEMA name TEXT".Split(' ').Select(Encoding.ASCII.GetBytes)]]));
        Assert.Contains("LANGUAGE tamil", Assert.Throws<NotSupportedException>(() => IndexDefinitionSet.Of(saved)).Message);
    }

    [Fact]
    public void A_conversion_drops_indexes_only_on_request()
    {
        var folder = Directory.CreateTempSubdirectory();
        var (source, target) = (Path.Combine(folder.FullName, "source.rdb"), Path.Combine(folder.FullName, "target.rdb"));
        try
        {
            System.IO.File.WriteAllBytes(source, Save(Load(File(SavedAs(25, Shop))).Requests));
            Assert.Contains("\"shop\" would be lost", Convert(dropsIndexes: false));
            Assert.Null(Convert(dropsIndexes: true));
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        string? Convert(bool dropsIndexes) =>
            new RdbConversion(SystemDisk.Instance, SystemClock.Instance, SystemBackgroundWorkRunner.Instance, 1) { DropsIndexes = dropsIndexes }.Convert(
                source, target, ReceiverFormatSupport.Redis88WithModules, null);
    }

    private static string[] Lines(IEnumerable<byte[][]> requests) =>
        [.. requests.Select(request => string.Join(' ', request.Select(Encoding.Latin1.GetString)))];

    private static byte[] Save(IReadOnlyList<byte[][]> requests)
    {
        using var store = new KeyValueStore(1, hashSeed: 1);
        using var snapshot = store.TryBeginSnapshot()!;
        var output = new ArrayBufferWriter<byte>();
        Assert.True(
            new StoreRdbWriter(snapshot, output, new RdbPreamble(RdbPreamble.CompatibleVersion, 0, 0, null) { IndexDefinitions = requests })
                .Continue(int.MaxValue));
        return output.WrittenSpan.ToArray();
    }

    private SavedIndexes Load(byte[] file, int pieceBytes = 4096)
    {
        _store.Dispose();
        _store = new KeyValueStore(1, hashSeed: 1);
        var loader = new RdbKeyspaceLoader(_store);
        var reader = new RdbReader(loader);
        foreach (var piece in file.Chunk(pieceBytes))
        {
            reader.Feed(piece);
        }

        reader.Complete();
        return loader.Indexes;
    }
}
