using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Keyspace.Json;

/// <summary>Tests JSON documents in Redis's RDB and DUMP formats. The payloads are written by hand from the formats' description.</summary>
public sealed class JsonRdbFormatTests : IDisposable
{
    // The start of a JSON DUMP payload in hexadecimal: the module value type and the name "ReJSON-RL". The version follows.
    private const string Head = "07" + "8145E25238DF912C";

    // The end of a JSON DUMP payload: the end marker of the fields, the RDB version, and a checksum that TryLoad does not read.
    private const string Tail = "00" + "0A00" + "0000000000000000";

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);

    public void Dispose() => _store.Dispose();

    [Fact]
    public void A_document_is_saved_as_text_in_version_3()
    {
        Assert.Equal("""{"b":1.5,"a":[]}""", Load(3, """{ "b": 1.5, "a": [] }"""u8.ToArray()));
        var payload = DumpPayload.Create(_store[0].Find("doc"u8), compress: false);
        Assert.Equal(Head + "03" + "0510" + Convert.ToHexString("""{"b":1.5,"a":[]}"""u8) + "00", Convert.ToHexString(payload.Span[..^10]));
    }

    [Fact]
    public void Version_2_is_loaded_without_its_index()
    {
        Assert.Equal("[1]", Load(2, "[1]"u8.ToArray(), furtherFields: "0200"));
        Assert.Equal("[2]", Load(2, "[2]"u8.ToArray(), furtherFields: "0201" + "050169" + "050166"));
    }

    [Theory]
    [InlineData("A2" + "6162" + "83F6F5F4" + "6161" + "62C3A9", """{"b":[null,true,false],"a":"é"}""")]
    [InlineData("84" + "1864" + "3863" + "1BFFFFFFFFFFFFFFFF" + "3B7FFFFFFFFFFFFFFF", "[100,-100,18446744073709551615,-9223372036854775808]")]
    [InlineData("84" + "F93C00" + "FA47C35000" + "FB3FF199999999999A" + "F97C00", "[1.0,100000.0,1.1,null]")]
    [InlineData("82" + "D8404201FF" + "D8484201FF", "[[1,255],[1,-1]]")]
    [InlineData("82" + "D84542FEFF" + "D84D42FEFF", "[[65534],[-2]]")]
    [InlineData("82" + "D84644FEFFFFFF" + "D84E44FEFFFFFF", "[[4294967294],[-2]]")]
    [InlineData("82" + "D84748FEFFFFFFFFFFFFFF" + "D84F48FEFFFFFFFFFFFFFF", "[[18446744073709551614],[-2]]")]
    [InlineData("82" + "D85442003E" + "DA0001000042C03F", "[[1.5],[1.5]]")]
    [InlineData("82" + "D85544CDCCCC3D" + "D856489A9999999999B93F", "[[0.1],[0.1]]")]
    public void Version_4_is_CBOR_with_typed_arrays(string cbor, string expected) => Assert.Equal(expected, Load(4, Convert.FromHexString(cbor)));

    [Theory]
    [InlineData(4, "")]
    [InlineData(4, "0101")]
    [InlineData(4, "9B7FFFFFFFFFFFFFFF")]
    [InlineData(4, "A10102")]
    [InlineData(4, "61FF")]
    [InlineData(4, "4101")]
    [InlineData(4, "3BFFFFFFFFFFFFFFFF")]
    [InlineData(4, "D85543000000")]
    [InlineData(4, "D8414100")]
    [InlineData(3, "5B31")]
    [InlineData(0, "31")]
    [InlineData(5, "31")]
    public void A_damaged_value_is_refused(int version, string content)
    {
        Assert.Null(Load(version, Convert.FromHexString(content)));
        Assert.Equal(0, _store[0].Count);
    }

    [Fact]
    public void CBOR_has_the_same_limit_of_nesting_as_text()
    {
        byte[] Nested(int depth) => [.. Enumerable.Repeat((byte)0x81, depth - 1), 0xD8, 0x40, 0x40];
        Assert.Equal(new string('[', JsonLimits.DepthMax) + new string(']', JsonLimits.DepthMax), Load(4, Nested(JsonLimits.DepthMax)));
        Assert.Null(Load(4, Nested(JsonLimits.DepthMax + 1)));
        Assert.Null(Load(4, Nested(10_000)));
    }

    private string? Load(int version, byte[] content, string furtherFields = "")
    {
        _store[0].Remove("doc"u8);
        var payload = $"{Head}{version:X2}05{0x4000 + content.Length:X4}{Convert.ToHexString(content)}{furtherFields}{Tail}";
        if (!DumpPayload.TryLoad(Convert.FromHexString(payload), _store[0], "doc"u8))
        {
            return null;
        }

        var writer = new JsonWriter();
        writer.Write(_store[0].ReadJson(_store[0].Find("doc"u8)));
        var text = Encoding.UTF8.GetString(writer.Written);
        writer.Reset();
        return text;
    }
}
