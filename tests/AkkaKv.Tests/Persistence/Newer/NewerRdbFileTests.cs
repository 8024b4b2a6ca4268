using System.Text;
using System.Text.Json;
using AkkaKv.Commands;
using AkkaKv.Commands.Search;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Persistence.HandWrittenRdbBuilder;

namespace AkkaKv.Tests.Persistence.Newer;

/// <summary>The files in <c>Files</c>, and the DUMP payloads of the same formats.</summary>
public sealed class NewerRdbFileTests : IDisposable
{
    private static readonly JsonElement Expected = JsonDocument.Parse(Resource("expected.json")).RootElement;

    private static readonly Dictionary<string, string> Refused = new()
    {
        ["built_path_hash_valkey81.rdb"] = "the key \"p\" is a path hash, which cannot be loaded",
        ["built_set_expiry_listpack_v17.rdb"] = "the key \"s\" is a set with expiring members, which cannot be loaded",
        ["built_set_expiry_table_v17.rdb"] = "the key \"s\" is a set with expiring members, which cannot be loaded",
    };

    private readonly TestNode _node = new();

    public static TheoryData<string, int> Files() =>
        Expected.EnumerateObject().Aggregate(new TheoryData<string, int>(), (data, file) =>
        {
            data.Add(file.Name, 1);
            data.Add(file.Name, int.MaxValue);
            return data;
        });

    public void Dispose() => _node.Dispose();

    [Theory]
    [MemberData(nameof(Files))]
    public void A_file_loads_with_its_contents_or_is_refused_by_key_and_feature(string name, int chunkLength)
    {
        if (Refused.TryGetValue(name, out var problem))
        {
            var error = Assert.Throws<RdbFormatException>(() => Load(Resource(name), chunkLength));
            Assert.Equal((problem, true), (error.Problem, error.IsUnsupported));
            return;
        }

        var losses = Load(Resource(name), chunkLength);

        string[] expectedLosses = name == "built_no_evict_v17.rdb"
            ? ["No-evict marks (BLESS) are left out, so these keys can be evicted like any other: \"a\", \"b\", \"h\""]
            : [];
        Assert.Equal(expectedLosses, losses);
        Assert.Equal(name.Contains("bitmap") ? 1 : 0, _node.Server.Warnings.Count(line => line.StartsWith("Compressed bitmaps are loaded as strings")));
        foreach (JsonElement[] check in Expected.GetProperty(name).EnumerateArray().Select(check => check.EnumerateArray().ToArray()))
        {
            string[] words = [.. check[..^1].Select(word => word.GetString()!)];
            if (words[0] != "BLESS")
            {
                Assert.Equal(Show(check[^1]), Show(_node.Do(words)));
            }
        }
    }

    [Fact]
    public void Many_no_evict_marks_are_one_loss_that_names_the_first_keys()
    {
        var file = RandomNewerRdb.FileOf("REDIS0017", Enumerable.Range(0, 2000).Select(index => (byte[])[241, .. Key(0, $"k{index}", Text("v"))]));
        Assert.EndsWith("\"k8\", \"k9\" and 1990 more", Assert.Single(Load(file, file.Length)));
    }

    [Theory]
    [InlineData(15)]
    [InlineData(16)]
    [InlineData(17)]
    [InlineData(81)]
    public void RESTORE_takes_a_newer_version_and_propagates_its_own(byte version)
    {
        Assert.Equal("OK", _node.Ask("RESTORE", "k", "0", Payload(version, [0, .. Text("value")])));
        Assert.Equal([$"RESTORE k 0 {Payload(10, [0, .. Text("value")])}"], _node.Propagated);
    }

    [Theory]
    [InlineData(18)]
    [InlineData(79)]
    [InlineData(82)]
    public void RESTORE_refuses_a_version_that_is_not_known(byte version) =>
        Assert.Equal("(error) ERR DUMP payload version or checksum are wrong", _node.Ask("RESTORE", "k", "0", Payload(version, [0, .. Text("value")])));

    [Fact]
    public void RESTORE_makes_a_hash_of_a_template_and_a_string_of_a_bitmap()
    {
        Assert.Equal("OK", _node.Ask("RESTORE", "h", "0", Payload(15, [29, 0, .. Text(Listpack("a", "bb")), .. Text(Listpack("7", "1", "two"))])));
        Assert.Equal("[\"a\", \"1\", \"bb\", \"two\"]", _node.Line("HGETALL h"));
        Assert.StartsWith("RESTORE h 0 \u0010", Assert.Single(_node.Propagated));
        Assert.Equal("OK", _node.Ask("RESTORE", "b", "0", Payload(16, [33, 3, .. Text(Int64(0))])));
        Assert.Equal("\0\0\0", _node.Do("GET", "b").Text);
    }

    [Theory]
    [InlineData(17, "22", "the key \"k\" is a set with expiring members, which cannot be loaded")]
    [InlineData(17, "23", "the key \"k\" is a set with expiring members, which cannot be loaded")]
    [InlineData(81, "17", "the key \"k\" is a path hash, which cannot be loaded")]
    [InlineData(17, "078108C4A4F9360F1001", "the key \"k\" is a count-min sketch in the newer format 1, which cannot be loaded")]
    [InlineData(16, "218020000001", "the key \"k\" is a compressed bitmap of 536870913 bytes, above a string's limit of 536870912, which cannot be loaded")]
    [InlineData(14, "210008" + "0000000000000000", "Bad data format")]
    [InlineData(15, "20000176", "Bad data format")]
    public void RESTORE_names_what_it_cannot_load_and_keeps_the_key(byte version, string value, string error)
    {
        _node.Line("SET k old");
        Assert.Equal($"(error) ERR {error}", _node.Ask("RESTORE", "k", "0", Payload(version, Convert.FromHexString(value)), "REPLACE"));
        Assert.Equal(("\"old\"", "(integer) 1"), (_node.Line("GET k"), _node.Line("DBSIZE")));
    }

    private static string Payload(byte version, byte[] value)
    {
        byte[] content = [.. value, version, 0];
        return Encoding.Latin1.GetString([.. content, .. Int64((long)Crc64.Append(0, content))]);
    }

    private static byte[] Resource(string name)
    {
        using var bytes = new MemoryStream();
        typeof(NewerRdbFileTests).Assembly.GetManifestResourceStream(name)!.CopyTo(bytes);
        return bytes.ToArray();
    }

    private static string Show(JsonElement reply) =>
        reply.ValueKind == JsonValueKind.Array ? $"[{string.Join(' ', reply.EnumerateArray().Select(Show))}]" : reply.ToString();

    private static string Show(RespValue reply) => reply.Kind == RespKind.Array ? $"[{string.Join(' ', reply.Items.Select(Show))}]" : reply.Text;

    /// <summary>Loads a file as a node does, and returns its losses.</summary>
    private IReadOnlyList<string> Load(byte[] file, int chunkLength)
    {
        var loader = new RdbKeyspaceLoader(_node.Store);
        var reader = new RdbReader(loader);
        Assert.Equal(file.Length, file.Chunk(Math.Min(chunkLength, file.Length)).Sum(chunk => reader.Feed(chunk)));
        reader.Complete();
        Assert.Equal(file.Length, reader.Position);

        // A restore merges the sets of its files, which must keep their notices.
        return _node.Engine.Indexes.Replace(IndexDefinitionSet.Empty.Union(IndexDefinitionSet.Of(loader.Indexes)));
    }
}
