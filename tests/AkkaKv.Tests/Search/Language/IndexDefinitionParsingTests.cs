using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;
using static AkkaKv.Tests.Search.Language.TestSearchRequestBuilder;

namespace AkkaKv.Tests.Search.Language;

public sealed class IndexDefinitionParsingTests
{
    private const string Vector = "TYPE FLOAT32 DIM 3 DISTANCE_METRIC L2";

    [Fact]
    public void A_definition_matches_its_request()
    {
        IndexDefinition index = Define(
            "on Json PREFIX 2 a: b: LANGUAGE English SCORE 0.5 STOPWORDS 1 Foo NOOFFSETS SCHEMA $.title AS title TEXT NOSTEM WEIGHT 2.5 SORTABLE "
            + "$.tags.* as tags TAG INDEXMISSING INDEXEMPTY $.v AS v VECTOR hnsw 12 TYPE float16 DIM 8 DISTANCE_METRIC ip M 4 INITIAL_CAP 9 EPSILON 0.5");

        Assert.Equal((DocumentType.Json, 0.5, true), (index.On, index.DefaultScore, index.NoOffsets));
        Assert.Equal(["a:", "b:"], index.Prefixes);
        Assert.Equal(["foo"], index.StopWords);
        Assert.Equal<FieldDefinition>(
        [
            new TextField { Number = 0, Identifier = "$.title", Name = "title", NoStem = true, Weight = 2.5, IsSortable = true, IsUnnormalized = true },
            new TagField { Number = 1, Identifier = "$.tags.*", Name = "tags", IndexesMissing = true, IndexesEmpty = true },
            new VectorField
            {
                Number = 2, Identifier = "$.v", Name = "v", Algorithm = VectorAlgorithm.Hnsw, Type = VectorType.Float16, Dimensions = 8,
                Metric = VectorMetric.InnerProduct, M = 4, Epsilon = 0.5,
            },
        ], index.Fields);
    }

    [Fact]
    public void A_field_may_have_the_name_of_a_type_or_of_an_option_with_a_value() => Assert.Equal(
        ["a", "text", "weight", "tag", "separator"],
        Define("SCHEMA a TEXT SORTABLE text TEXT weight NUMERIC tag TAG separator TAG").Fields.Select(field => field.Name));

    [Theory]
    [InlineData("ON HASH", "No schema found")]
    [InlineData("SCHEMA", "Fields arguments are missing")]
    [InlineData("FAST SCHEMA f TAG", "Unknown argument `FAST`")]
    [InlineData("PREFIX 9 a SCHEMA f TAG", "Bad arguments for PREFIX: Expected an argument, but none provided")]
    [InlineData("SCHEMA f", "Field `f` does not have a type")]
    [InlineData("SCHEMA f WORD", "Invalid field type for field `f`")]
    [InlineData("SCHEMA f TAG g AS f TEXT", "Duplicate field in schema - f")]
    [InlineData("SCHEMA f TAG SEPARATOR ab", "Tag separator must be a single character. Got `ab`")]
    [InlineData("SCHEMA f TEXT WEIGHT x", "Bad arguments for weight: Could not convert argument to expected type")]
    [InlineData("ON JSON SCHEMA $.a[ AS f TAG", "Invalid JSONPath '$.a[' in attribute 'f' in index 'idx'")]
    [InlineData(
        "SCHEMA v VECTOR FLAT 4 TYPE FLOAT32 DIM 3", "Missing mandatory parameter: cannot create FLAT index without specifying DISTANCE_METRIC argument")]
    [InlineData($"SCHEMA v VECTOR FLAT 8 {Vector}", "Expected 8 parameters but got 6")]
    [InlineData($"SCHEMA v VECTOR FLAT 8 {Vector} M 4", "Bad arguments for algorithm FLAT: M")]
    [InlineData("SCHEMA v VECTOR FLAT 2 DIM 32769", "Bad arguments for vector similarity FLAT index `DIM`: Value is outside acceptable bounds (at most 32768)")]
    [InlineData("TEMPORARY -5 SCHEMA f TAG", "Bad arguments for TEMPORARY: Value is outside acceptable bounds")]
    [InlineData("LANGUAGE klingon SCHEMA f TAG", "Invalid language")]
    [InlineData("LANGUAGE tamil SCHEMA f TAG", "LANGUAGE tamil is not supported")]
    [InlineData("SCHEMA f TEXT PHONETIC", "PHONETIC requires an argument")]
    [InlineData("SCHEMA f TEXT PHONETIC dm:de", "Matcher Format: <2 chars algorithm>:<2 chars language>. Use one of dm:en, dm:fr, dm:pt, dm:es")]
    [InlineData("SCHEMA v VECTOR FLAT 2 TYPE INT32", "Bad arguments for vector similarity FLAT index `TYPE`: Unknown argument `INT32`")]
    public void A_wrong_or_unsupported_definition_is_refused(string words, string error) =>
        Assert.Equal(error, Assert.Throws<SearchException>(() => Define(words)).Message);

    [Theory]
    [InlineData("TEXT", 128, "Schema is limited to 128 TEXT fields")]
    [InlineData("TAG", 1024, "Schema is limited to 1024 fields")]
    public void Added_fields_count_towards_the_limits(string type, int limit, string error)
    {
        IndexDefinition index = Define($"SCHEMA {string.Join(' ', Enumerable.Range(0, limit).Select(i => $"f{i} {type}"))}");
        Assert.Equal(error, Assert.Throws<SearchException>(() => IndexDefinitionParser.Alter(index, Of($"FT.ALTER idx SCHEMA ADD more {type}"))).Message);
    }

    [Fact]
    public void A_wrong_filter_is_refused() => Assert.Throws<SearchException>(() => Define("FILTER (@f> SCHEMA f NUMERIC"));

    [Fact]
    public void Alter_appends_fields() => Assert.Equal(
        Define("SCHEMA a TEXT b TAG c GEO").Fields,
        IndexDefinitionParser.Alter(Define("SCHEMA a TEXT"), Of("FT.ALTER idx SCHEMA ADD b TAG c GEO")).Fields);

    [Theory]
    [InlineData("ADD b TAG", "ALTER must be followed by SCHEMA")]
    [InlineData("SCHEMA DROP a", "Unknown action passed to ALTER SCHEMA")]
    [InlineData("SCHEMA ADD a TAG", "Duplicate field in schema - a")]
    [InlineData("SCHEMA ADD nostem TAG", "Cannot add the field `nostem`, whose name is an option")]
    public void A_wrong_alter_is_refused(string words, string error) =>
        Assert.Equal(error, Assert.Throws<SearchException>(() => IndexDefinitionParser.Alter(Define("SCHEMA a TEXT"), Of($"FT.ALTER idx {words}"))).Message);

    [Fact]
    public void A_written_definition_parses_to_the_same_definition()
    {
        string[] options =
        [
            "ON JSON", "PREFIX 2 é SCHEMA", "FILTER @f0>1", "SCORE 0.1", "SCORE_FIELD s", "STOPWORDS 0", "STOPWORDS 2 É b", "NOOFFSETS", "NOFREQS",
            "NOHL", "NOFIELDS", "MAXTEXTFIELDS", "SKIPINITIALSCAN",
        ];
        string[] common = ["SORTABLE", "SORTABLE UNF"];
        (string Type, string[] Options)[] types =
        [
            ("TEXT", [.. common, "NOSTEM", "WEIGHT 1e-7", "WITHSUFFIXTRIE", "INDEXEMPTY", "NOINDEX"]),
            ("TAG", [.. common, "SEPARATOR |", "CASESENSITIVE", "INDEXEMPTY", "INDEXMISSING"]),
            ("NUMERIC", [.. common, "NOINDEX"]),
            ("GEO", [.. common, "INDEXMISSING"]),
            ($"VECTOR FLAT 6 {Vector}", ["INDEXMISSING"]),
            ("VECTOR HNSW 14 TYPE FLOAT64 DIM 9 DISTANCE_METRIC COSINE M 5 EF_CONSTRUCTION 6 EF_RUNTIME 7 EPSILON 0.3", ["INDEXMISSING"]),
        ];
        string[] identifiers = ["f", "weight", "as", "text", "separator"];
        var random = new Random(1);
        for (int i = 0; i < 500; i++)
        {
            IEnumerable<string> fields = random.GetItems(types, random.Next(1, 6)).SelectMany((type, number) => (string[])
                [identifiers[random.Next(identifiers.Length)], "AS", $"f{number}", type.Type, .. random.GetItems(type.Options, random.Next(4))]);
            IndexDefinition index = Define(string.Join(' ', [.. random.GetItems(options, random.Next(6)), "SCHEMA", .. fields]));

            IndexDefinition copy = IndexDefinitionParser.Parse(new OwnedRequestArguments(IndexDefinitionWriter.ToArguments(index)).View);

            Assert.Equal(index.Fields, copy.Fields);
            Assert.Equal(index.Prefixes, copy.Prefixes);
            Assert.Equal(index.StopWords, copy.StopWords);
            Assert.Equal(index, copy with { Fields = index.Fields, Prefixes = index.Prefixes, StopWords = index.StopWords });
        }
    }
}
