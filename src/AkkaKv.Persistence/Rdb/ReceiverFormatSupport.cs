using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Scripting.Compatibility;

namespace AkkaKv.Persistence.Rdb;

/// <summary>The data types and formats that a receiving server supports.</summary>
public enum ReceiverFormatSupport
{
    /// <summary>This version of AkkaKv, which supports everything.</summary>
    Current,

    /// <summary>Redis 8.8: all core types and vector sets, but no function library written for Valkey.</summary>
    Redis88,

    /// <summary>Redis 7.4 and older AkkaKv releases. They support expiring hash fields, but not the idempotent producers and XNACK state of streams.</summary>
    Redis74,

    /// <summary>
    /// Redis 7.0 and 7.2, and Valkey before 9. They support neither expiring hash fields nor the idempotent producers and XNACK state of streams.
    /// </summary>
    Redis70,

    /// <summary>Valkey 9: like <see cref="Redis74"/>, but with its own format for hashes whose fields expire.</summary>
    Valkey9,

    /// <summary>AkkaKv releases from before the module types were built in: they support everything else.</summary>
    CurrentWithoutModules,

    /// <summary><see cref="Redis88"/> with the modules ReJSON and bf.</summary>
    Redis88WithModules,

    /// <summary>A server with the features of <see cref="Redis74"/> and the modules ReJSON (JSON) and bf (probabilistic types).</summary>
    Redis74WithModules,

    /// <summary>A server with the features of <see cref="Redis70"/> and the modules ReJSON (JSON) and bf (probabilistic types).</summary>
    Redis70WithModules,

    /// <summary><see cref="Redis74"/> with vector sets: Redis 8.0 to 8.6.</summary>
    Redis80,

    /// <summary>A server with the features of <see cref="Redis80"/> and the modules ReJSON (JSON) and bf (probabilistic types).</summary>
    Redis80WithModules,

    /// <summary>AkkaKv releases that have the module types, but no search indexes yet.</summary>
    CurrentWithoutSearch,

    /// <summary>AkkaKv releases that have search indexes, but no time series and arrays yet.</summary>
    CurrentWithoutTimeSeries,

    /// <summary><see cref="Redis88WithModules"/> with the module timeseries too. Its older versions cannot read our format.</summary>
    Redis88WithTimeSeries,
}

/// <summary>A feature, added after Redis 7.0, that a server needs in order to store a given value.</summary>
public enum PostRedis70ValueFeature
{
    /// <summary>The value needs no feature beyond Redis 7.0.</summary>
    None,

    /// <summary>The value is a hash in which some fields have an expiry time.</summary>
    FieldExpiry,

    /// <summary>Stream state that Redis 7.0 does not support: idempotent producers, their settings, or entries released by XNACK.</summary>
    StreamState,

    /// <summary>A function library (not a value) that registers its functions through Valkey's global <c>server</c>.</summary>
    ValkeyLibrary,

    /// <summary>A data type of the Redis modules ReJSON (JSON) and bf (probabilistic types).</summary>
    ModuleType,

    /// <summary>A vector set, which Redis 8 has without loading a module.</summary>
    VectorSet,

    /// <summary>The definition of a search index (not a value). All other servers skip it in our snapshots, even a Redis with search.</summary>
    SearchIndex,

    /// <summary>A listpack entry that every server can store, but reads only in its own <see cref="Keyspace.Values.Packed.BackLengthForms"/>.</summary>
    BoundaryEntry,

    /// <summary>A time series.</summary>
    TimeSeries,

    /// <summary>An array.</summary>
    Array,

    /// <summary>A key of FT.SUGADD. A Redis replica is not asked whether it has the search module, so it is taken to lack it.</summary>
    Suggestions,
}

/// <summary>A key, function library or search index that some kinds of receiving server cannot store.</summary>
/// <param name="Key">Identifies the incompatible item: a key's name, the first line of a function library, or a search index's name.</param>
/// <param name="Feature">The feature that not every server supports.</param>
public sealed record IncompatibleKey(byte[] Key, PostRedis70ValueFeature Feature)
{
    private const int ShownLengthMax = 128;

    /// <summary>The command or option that wrote the key and that the replica is not known to support; null if the key's value itself is the problem.</summary>
    public string? Form { get; init; }

    /// <summary>Names the incompatible key and says why it is incompatible, in one line of ASCII.</summary>
    public string Reason => Feature switch
    {
        _ when Form is not null => $"another server has written {Quote(Key)} by {Form}, which the replica is not known to understand",
        PostRedis70ValueFeature.FieldExpiry => $"the hash {Quote(Key)} has fields that expire, which needs Redis 7.4 or Valkey 9",
        PostRedis70ValueFeature.ValkeyLibrary =>
            $"the library {Quote(Key)} uses the global server, which needs Valkey 9 or this version of AkkaKv; write redis instead of server",
        PostRedis70ValueFeature.ModuleType =>
            $"the key {Quote(Key)} has a type of the modules ReJSON or bf, which needs a Redis with both of them or this version of AkkaKv",
        PostRedis70ValueFeature.VectorSet => $"the key {Quote(Key)} is a vector set, which needs Redis 8 or this version of AkkaKv",
        PostRedis70ValueFeature.TimeSeries => $"the key {Quote(Key)} is a time series, which needs Redis 8.8 with its modules or this version of AkkaKv",
        PostRedis70ValueFeature.Suggestions => $"the key {Quote(Key)} has the suggestions of FT.SUGADD, which needs this version of AkkaKv",
        PostRedis70ValueFeature.Array => $"the key {Quote(Key)} is an array, which needs Redis 8.8 or this version of AkkaKv",
        PostRedis70ValueFeature.SearchIndex =>
            $"the search index {Quote(Key)} needs this version of AkkaKv, because any other server would lose its definition",
        PostRedis70ValueFeature.BoundaryEntry =>
            $"the key {Quote(Key)} has an element of 16,378, 2,097,146 or 268,435,450 bytes, which Redis 8.8 and Valkey 9.1 encode unlike earlier versions",
        _ => $"the stream {Quote(Key)} has idempotency state or entries released by XNACK, which needs Redis 8.8 or this version of AkkaKv",
    };

    /// <summary>The first function library that Redis cannot load or run, or null.</summary>
    public static IncompatibleKey? OfLibraries(IEnumerable<byte[]> sources) => sources
        .Where(ValkeyServerGlobalDetector.IsNeededBy)
        .Select(source => new IncompatibleKey([.. source.TakeWhile(next => next != '\n')], PostRedis70ValueFeature.ValkeyLibrary))
        .FirstOrDefault();

    /// <summary>The first search index in a list of index definitions, or null if there is none.</summary>
    public static IncompatibleKey? OfIndexes(IReadOnlyList<byte[][]> definitions) =>
        definitions is [[_, var name, ..], ..] ? new IncompatibleKey(name, PostRedis70ValueFeature.SearchIndex) : null;

    /// <summary>Returns a key's name in quotes, escaping every byte that could break a log line or an error reply.</summary>
    public static string Quote(ReadOnlySpan<byte> key)
    {
        var text = new StringBuilder("\"");
        foreach (var next in key[..Math.Min(key.Length, ShownLengthMax)])
        {
            if (next is >= 0x20 and < 0x7f and not ((byte)'"' or (byte)'\\'))
            {
                text.Append((char)next);
            }
            else
            {
                text.Append(CultureInfo.InvariantCulture, $"\\x{next:x2}");
            }
        }

        return text.Append(key.Length > ShownLengthMax ? "\"..." : "\"").ToString();
    }
}

/// <summary>Says which features (<see cref="PostRedis70ValueFeature"/>) are supported by each kind of server (<see cref="ReceiverFormatSupport"/>).</summary>
public static class ReceiverFormatCapabilities
{
    /// <summary>The number of bytes that identify a DUMP payload's type: the type byte, and for a module type its 64-bit id.</summary>
    public const int PayloadHeadLength = 10;

    /// <summary>Whether the given kind of server can store a value that needs <paramref name="feature"/>.</summary>
    public static bool Supports(this ReceiverFormatSupport dialect, PostRedis70ValueFeature feature) => feature switch
    {
        PostRedis70ValueFeature.SearchIndex => dialect is ReceiverFormatSupport.Current or ReceiverFormatSupport.CurrentWithoutTimeSeries,
        PostRedis70ValueFeature.TimeSeries => dialect is ReceiverFormatSupport.Current or ReceiverFormatSupport.Redis88WithTimeSeries,
        PostRedis70ValueFeature.Suggestions => dialect == ReceiverFormatSupport.Current,
        PostRedis70ValueFeature.Array => dialect == ReceiverFormatSupport.Current || dialect.Core() == ReceiverFormatSupport.Redis88,
        _ when dialect is ReceiverFormatSupport.CurrentWithoutSearch or ReceiverFormatSupport.CurrentWithoutTimeSeries => true,
        _ when dialect == ReceiverFormatSupport.Redis88WithTimeSeries => ReceiverFormatSupport.Redis88WithModules.Supports(feature),
        PostRedis70ValueFeature.ModuleType =>
            dialect is ReceiverFormatSupport.Current or ReceiverFormatSupport.Redis88WithModules or ReceiverFormatSupport.Redis80WithModules
                or ReceiverFormatSupport.Redis74WithModules or ReceiverFormatSupport.Redis70WithModules,
        PostRedis70ValueFeature.VectorSet => dialect is ReceiverFormatSupport.Current or ReceiverFormatSupport.Redis88
            or ReceiverFormatSupport.Redis88WithModules or ReceiverFormatSupport.Redis80 or ReceiverFormatSupport.Redis80WithModules,
        _ => CoreSupports(dialect.Core(), feature),
    };

    /// <summary>Maps a kind of server to the base kind that supports the same core data types. Modules, vector sets and search are ignored.</summary>
    public static ReceiverFormatSupport Core(this ReceiverFormatSupport dialect) => dialect switch
    {
        ReceiverFormatSupport.CurrentWithoutModules or ReceiverFormatSupport.CurrentWithoutSearch or ReceiverFormatSupport.CurrentWithoutTimeSeries =>
            ReceiverFormatSupport.Current,
        ReceiverFormatSupport.Redis88WithModules or ReceiverFormatSupport.Redis88WithTimeSeries => ReceiverFormatSupport.Redis88,
        ReceiverFormatSupport.Redis80 or ReceiverFormatSupport.Redis80WithModules or ReceiverFormatSupport.Redis74WithModules => ReceiverFormatSupport.Redis74,
        ReceiverFormatSupport.Redis70WithModules => ReceiverFormatSupport.Redis70,
        _ => dialect,
    };

    /// <summary>
    /// Returns the feature added after Redis 7.0, if any, that a server needs to load a value of the given RDB type. The RDB type alone does not distinguish a
    /// vector set from other module types.
    /// </summary>
    public static PostRedis70ValueFeature FeatureOf(byte rdbType) => rdbType switch
    {
        >= RdbValueType.HashMetadataOld and <= RdbValueType.HashListpackExpiry => PostRedis70ValueFeature.FieldExpiry,
        RdbValueType.StreamListpacks4 or RdbValueType.StreamListpacks5 => PostRedis70ValueFeature.StreamState,
        RdbValueType.Array => PostRedis70ValueFeature.Array,
        RdbValueType.Module => PostRedis70ValueFeature.ModuleType,
        _ => PostRedis70ValueFeature.None,
    };

    /// <summary>
    /// Returns the feature added after Redis 7.0, if any, that a server needs to load a DUMP payload. Only the payload's first <see cref="PayloadHeadLength"/>
    /// bytes are examined.
    /// </summary>
    public static PostRedis70ValueFeature FeatureOfPayload(ReadOnlySpan<byte> head) =>
        head is [RdbValueType.Module, _, .. { Length: sizeof(ulong) } id]
            && ValueTypeRegistry.FindModule(RdbModuleTypeId.NameOf(BinaryPrimitives.ReadUInt64BigEndian(id))) is { } module
            ? FeatureOf(module)
            : FeatureOf(head[0]);

    /// <summary>Whether the given kind of server can load a DUMP payload, judging by the payload's first <see cref="PayloadHeadLength"/> bytes.</summary>
    public static bool CanLoadPayload(this ReceiverFormatSupport dialect, ReadOnlySpan<byte> head) => dialect == ReceiverFormatSupport.Valkey9
        ? head[0] is <= ExpiringHashWriter.ValkeyType and not RdbValueType.Module
        : dialect.Supports(FeatureOfPayload(head));

    /// <summary>Whether this kind of server can read a DUMP payload with this RDB version in its footer. Valkey's version numbers jump from 11 to 80.</summary>
    public static bool ReadsVersion(this ReceiverFormatSupport dialect, int rdbVersion) => dialect.Core() switch
    {
        ReceiverFormatSupport.Redis70 => rdbVersion <= 10,
        ReceiverFormatSupport.Redis74 => rdbVersion <= 12,
        ReceiverFormatSupport.Redis88 => rdbVersion <= 14,
        ReceiverFormatSupport.Valkey9 => rdbVersion is <= 11 or 80,
        _ => dialect == ReceiverFormatSupport.Current || rdbVersion is <= 14 or 80,
    };

    /// <summary>The feature beyond Redis 7.0, if any, that a key's current value needs.</summary>
    public static PostRedis70ValueFeature FeatureOf(KeyValueEntry entry) => FeatureOf(entry.Type, RdbValueWriter.TypeOf(entry));

    /// <summary>The feature beyond Redis 7.0, if any, that a value needs when it is saved with the given RDB type.</summary>
    internal static PostRedis70ValueFeature FeatureOf(DataType type, byte rdbType) =>
        rdbType == RdbValueType.Module && ValueTypeRegistry.Of(type) is ModuleTypeOperations module ? FeatureOf(module) : FeatureOf(rdbType);

    private static PostRedis70ValueFeature FeatureOf(ModuleTypeOperations module) => module switch
    {
        { IsBuiltIntoRedis8: true } => PostRedis70ValueFeature.VectorSet,
        { IsTimeSeries: true } => PostRedis70ValueFeature.TimeSeries,
        { IsOfSearch: true } => PostRedis70ValueFeature.Suggestions,
        _ => FeatureOf(RdbValueType.Module),
    };

    private static bool CoreSupports(ReceiverFormatSupport dialect, PostRedis70ValueFeature feature) => feature switch
    {
        PostRedis70ValueFeature.FieldExpiry => dialect != ReceiverFormatSupport.Redis70,
        PostRedis70ValueFeature.StreamState => dialect is ReceiverFormatSupport.Current or ReceiverFormatSupport.Redis88,
        PostRedis70ValueFeature.ValkeyLibrary => dialect is ReceiverFormatSupport.Current or ReceiverFormatSupport.Valkey9,
        _ => true,
    };
}
