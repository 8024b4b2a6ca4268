using System.Buffers.Binary;
using System.Text;
using AkkaKv.Keyspace.Values.Types;
using static AkkaKv.Tests.Persistence.HandWrittenRdbBuilder;

namespace AkkaKv.Tests.Search.Definitions;

/// <summary>Hand-made samples of the data that Redis's search module saves. No file written by the module itself was available.</summary>
internal static class RedisSearchRdbSamples
{
    /// <summary>The flags of a search index that keeps offsets, fields and frequencies.</summary>
    public const int UsualFlags = 0x53;

    /// <summary>Encodes a module's auxiliary RDB data, which belong to no key. Strings get a terminating zero, and byte arrays do not.</summary>
    public static byte[] ModuleData(string type, int version, params object[] fields) => [247, .. Id(type, version), 2, 1, .. Encode(fields), 0];

    public static byte[] ModuleKey(string key, string type, params object[] fields) => [7, .. Text(key), .. Id(type, 1), .. Encode(fields), 0];

    public static byte[] SavedAs(int version, params object[][] indexes) => ModuleData("ft_index0", version, indexes.Length, indexes);

    /// <summary>The RDB fields of a search index that covers all hash keys and has no aliases.</summary>
    public static object[] Plain(string name, int version, params object[][] schema) => [name, UsualFlags, schema.Length, schema, Rule(version), 0, 0];

    public static object[] Rule(int version, int language = 0) => ["HASH", 1, "", 0, 0, 0, 0, 1.0, language, version >= 24 ? new object[] { 0 } : []];

    public static object[] Field(string name, int kind, int options, params object[] rest) => [name, 0, kind, options, -1, rest];

    public static byte[] File(params byte[][] records) => [.. "REDIS0012"u8, .. records.SelectMany(record => record), 255, .. new byte[8]];

    private static byte[] Id(string type, int version) => Wide(RdbModuleTypeId.Of(type, version));

    private static byte[] Wide(ulong number) => [0x81, .. BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(number))];

    private static byte[] Encode(object field) => field switch
    {
        int number => [2, .. number < 0 ? Wide((ulong)(long)number) : Length(number)],
        double number => [4, .. BitConverter.GetBytes(number)],
        string text => [5, .. Text(Encoding.Latin1.GetBytes(text + "\0"))],
        byte[] bytes => [5, .. Text(bytes)],
        _ => [.. ((object[])field).SelectMany(Encode)],
    };
}
