using System.Text;
using System.Text.Json;
using AkkaKv.Modules.Json;

namespace AkkaKv.Tests.Keyspace.Json;

/// <summary>JSON text is read and written as Redis does it, and means what System.Text.Json takes it to mean.</summary>
public sealed class JsonTextTests : IDisposable
{
    private readonly JsonParser _parser = new();
    private readonly JsonWriter _writer = new();

    public void Dispose()
    {
        _parser.Reset();
        _writer.Reset();
    }

    [Theory]
    [InlineData(""" { "b" : [ 1 , true , null ] , "a" : { } } """, """{"b":[1,true,null],"a":{}}""")]
    [InlineData("""{"a":1,"b":2,"a":[3],"c":4,"b":5}""", """{"a":[3],"b":5,"c":4}""")]
    [InlineData("""["\u00e9\ud83d\ude00\/\u0000\u001F\t"]""", """["é😀/\u0000\u001f\t"]""")]
    [InlineData("[9223372036854775807,-9223372036854775808,18446744073709551615]", "[9223372036854775807,-9223372036854775808,18446744073709551615]")]
    [InlineData("[18446744073709551616,-9223372036854775809]", "[1.8446744073709552e19,-9.223372036854776e18]")]
    [InlineData("[1.0,1.50,0.0,-0,-0.0,1e2,0.1,-12.034]", "[1.0,1.5,0.0,-0.0,-0.0,100.0,0.1,-12.034]")]
    [InlineData("[1e15,1e16,0.00001,0.000001,1.25e-7,5e-324]", "[1000000000000000.0,1e16,0.00001,1e-6,1.25e-7,5e-324]")]
    [InlineData("[0.30000000000000004,-2.2250738585072014e-308,1e-999]", "[0.30000000000000004,-2.2250738585072014e-308,0.0]")]
    public void A_text_comes_back_in_its_compact_form(string text, string expected) => Assert.Equal(expected, Rewritten(text));

    [Theory]
    [InlineData("", "EOF while parsing a value at line 1 column 0")]
    [InlineData("hello", "expected value at line 1 column 1")]
    [InlineData("nul1", "expected ident at line 1 column 4")]
    [InlineData("{a:1}", "key must be a string at line 1 column 2")]
    [InlineData("{\"a\" 1}", "expected `:` at line 1 column 6")]
    [InlineData("{\"a\":1", "EOF while parsing an object at line 1 column 6")]
    [InlineData("[1,\n 2,]", "trailing comma at line 2 column 4")]
    [InlineData("[1 2]", "expected `,` or `]` at line 1 column 4")]
    [InlineData("1 2", "trailing characters at line 1 column 3")]
    [InlineData("[01]", "invalid number at line 1 column 3")]
    [InlineData("1e999", "number out of range at line 1 column 5")]
    [InlineData("\"abc", "EOF while parsing a string at line 1 column 4")]
    [InlineData("\"\\x\"", "invalid escape at line 1 column 3")]
    [InlineData("\"\\udc00\"", "lone leading surrogate in hex escape at line 1 column 7")]
    public void An_error_names_its_position(string text, string expected) => Assert.Equal(expected, Rewritten(text));

    [Fact]
    public void Nesting_is_refused_beyond_its_limit()
    {
        var deepest = new string('[', JsonLimits.DepthMax) + new string(']', JsonLimits.DepthMax);
        Assert.Equal(deepest, Rewritten(deepest));
        Assert.Equal("recursion limit exceeded at line 1 column 129", Rewritten(new string('[', 1_000_000)));
    }

    [Theory]
    [InlineData(FloatPrecision.F16, "[0.1,3]", "[0.1,3.0]")]
    [InlineData(FloatPrecision.BF16, "[0.1,3.14159]", "[0.1,3.14]")]
    [InlineData(FloatPrecision.F32, """{"a":0.1,"b":[0.123456789],"c":[null,0.1]}""", """{"a":0.1,"b":[0.12345679],"c":[null,0.1]}""")]
    [InlineData(FloatPrecision.F16, "[70000.0]", "value out of range for F16 at line 1 column 8")]
    public void Arrays_of_numbers_are_rounded_on_request(FloatPrecision precision, string text, string expected) =>
        Assert.Equal(expected, Rewritten(text, precision));

    [Fact]
    public void White_space_goes_where_Redis_puts_it()
    {
        Assert.True(_parser.TryParse("""{"a":[1,{}],"b":[]}"""u8, out var value, out _));
        _writer.Write(value, new JsonFormat(">"u8, "|"u8, "_"u8));
        Assert.Equal("""{|>"a":_[|>>1,|>>{}|>],|>"b":_[]|}""", Encoding.UTF8.GetString(_writer.Written));
    }

    [Fact]
    public void Values_stay_valid_while_larger_ones_are_parsed()
    {
        int[] lengths = [10, 20_000, 10, 300_000, 1_000_000];
        var values = Array.ConvertAll(
            lengths, length => _parser.TryParse(Encoding.ASCII.GetBytes($"[\"\\t{new string('x', length)}\"]"), out var value, out _) ? value : default);
        Assert.Equal(lengths, values.Select(value => value.ElementAt(0).Text.Count((byte)'x')));
    }

    [Fact]
    public void Random_and_damaged_texts_are_parsed_as_by_the_reference_library()
    {
        var random = new Random(1);
        var symbols = "{}[],:\"\\ue.-+0019tfn \n\0"u8.ToArray().Append((byte)0xC3).ToArray();
        for (var round = 0; round < 1500; round++)
        {
            var options = round % 3 == 0 ? Indented : JsonSerializerOptions.Default;
            var text = Encoding.UTF8.GetBytes(RandomJson.Value(random, round % 100 == 0 ? 2000 : random.Next(12))?.ToJsonString(options) ?? "null");
            Assert.Null(JsonReferenceComparison.Compare(text, _parser, _writer));
            text[random.Next(text.Length)] = symbols[random.Next(symbols.Length)];
            Assert.Null(JsonReferenceComparison.Compare(round % 5 == 0 ? text[..random.Next(text.Length)] : text, _parser, _writer));
        }
    }

    private static JsonSerializerOptions Indented { get; } = new() { WriteIndented = true };

    private string Rewritten(string text, FloatPrecision precision = FloatPrecision.AsWritten)
    {
        if (!_parser.TryParse(Encoding.UTF8.GetBytes(text), out var value, out var error, precision))
        {
            return error;
        }

        _writer.Reset();
        _writer.Write(value);
        return Encoding.UTF8.GetString(_writer.Written);
    }
}
