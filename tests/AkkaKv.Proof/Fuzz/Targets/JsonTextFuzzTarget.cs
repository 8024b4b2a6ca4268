using System.Formats.Cbor;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaKv.Keyspace;
using AkkaKv.Modules.Json;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Tests.Keyspace.Json;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes JSON documents. As text, an input must parse as it does in System.Text.Json. As the CBOR of a RESTORE payload, it must be refused or give a document
/// that prints as valid JSON.
/// </summary>
internal sealed class JsonTextFuzzTarget : IFuzzTarget
{
    public const string TargetName = "json";

    // The first bytes of a RESTORE payload for a JSON document: the module type "ReJSON-RL" in version 4, then the marker of a string with a 32-bit length.
    private static readonly byte[] CborHead = Convert.FromHexString("078145E25238DF912C040580");

    private readonly KeyValueStore _store = new(1, hashSeed: 0x5EED);
    private readonly JsonParser _parser = new();
    private readonly JsonWriter _writer = new();

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["{\"a\":", "\"a\":1,", "[[", "]]", "null", "-0", "1e308", ".5", "\\ud83d", "\\ude00", "\\u0000", "\xD8\x55\x44", "\xD8\x40\x41", "\xDA\0\x01\0\0\x42"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        JsonNode? value = RandomJson.Value(random, random.Next(20));
        if (random.Next(3) > 0)
        {
            return Encoding.UTF8.GetBytes(value?.ToJsonString() ?? "null");
        }

        var cbor = new CborWriter();
        WriteCbor(JsonSerializer.SerializeToElement(value), cbor);
        return cbor.Encode();
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        Compare(input);
        byte[] payload = [.. CborHead, (byte)(input.Length >> 24), (byte)(input.Length >> 16), (byte)(input.Length >> 8), (byte)input.Length, .. input, 0, 10,
            .. new byte[9]];
        if (!DumpPayload.TryLoad(payload, _store[0], "key"u8))
        {
            return;
        }

        _writer.Reset();
        _writer.Write(_store[0].ReadJson(_store[0].Find("key"u8)));
        byte[] text = _writer.Written.ToArray();
        _store.Clear();
        if (!_parser.TryParse(text, out _, out string? error))
        {
            throw new FuzzFindingException($"a document from CBOR cannot be loaded again: {error}");
        }

        Compare(text);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _parser.Reset();
        _writer.Reset();
        _store.Dispose();
    }

    private static void WriteCbor(JsonElement value, CborWriter cbor)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Array:
                cbor.WriteStartArray(value.GetArrayLength());
                foreach (JsonElement element in value.EnumerateArray())
                {
                    WriteCbor(element, cbor);
                }

                cbor.WriteEndArray();
                break;
            case JsonValueKind.Object:
                cbor.WriteStartMap(value.GetPropertyCount());
                foreach (JsonProperty member in value.EnumerateObject())
                {
                    cbor.WriteTextString(member.Name);
                    WriteCbor(member.Value, cbor);
                }

                cbor.WriteEndMap();
                break;
            case JsonValueKind.Number when value.TryGetInt64(out long integer):
                cbor.WriteInt64(integer);
                break;
            case JsonValueKind.Number:
                cbor.WriteDouble(value.GetDouble());
                break;
            default:
                cbor.WriteTextString(value.ToString());
                break;
        }
    }

    private void Compare(byte[] text)
    {
        if (JsonReferenceComparison.Compare(text, _parser, _writer) is { } difference)
        {
            throw new FuzzFindingException($"differs from System.Text.Json: {difference}");
        }
    }
}
