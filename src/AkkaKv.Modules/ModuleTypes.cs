using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Modules.BloomFilters;
using AkkaKv.Modules.CountMinSketches;
using AkkaKv.Modules.CuckooFilters;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Suggestions;
using AkkaKv.Modules.TDigests;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Modules.TopK;
using AkkaKv.Modules.VectorSets;

namespace AkkaKv.Modules;

/// <summary>The value types that Redis implements in modules. Their numbers exist only in memory; files name a type by its module.</summary>
public static class ModuleTypes
{
    /// <summary>A JSON document.</summary>
    public const DataType Json = (DataType)6;

    /// <summary>A scalable Bloom filter.</summary>
    public const DataType Bloom = (DataType)7;

    /// <summary>A cuckoo filter.</summary>
    public const DataType Cuckoo = (DataType)8;

    /// <summary>A count-min sketch.</summary>
    public const DataType CountMin = (DataType)9;

    /// <summary>A top-k list, which tracks the most frequent items.</summary>
    public const DataType TopK = (DataType)10;

    /// <summary>A t-digest, which estimates quantiles.</summary>
    public const DataType TDigest = (DataType)11;

    /// <summary>A vector set: named vectors that are searched by similarity.</summary>
    public const DataType VectorSet = (DataType)12;

    /// <summary>A time series: numbers in the order of their times.</summary>
    public const DataType TimeSeries = (DataType)13;

    /// <summary>The suggestions of FT.SUGADD: texts that are found by their beginning.</summary>
    public const DataType Suggestions = (DataType)15;

    private static readonly ModuleTypeOperations[] All =
    [
        new JsonTypeOperations(),
        new BloomTypeOperations(),
        new CuckooTypeOperations(),
        new CountMinTypeOperations(),
        new TopKTypeOperations(),
        new TDigestTypeOperations(),
        new VectorSetTypeOperations(),
        new TimeSeriesTypeOperations(),
        new SuggestionTypeOperations(),
    ];

    /// <summary>Makes the types known to all stores of the process. Call it before you run commands or read an RDB; any thread may repeat it.</summary>
    public static void Register() => ValueTypeRegistry.RegisterModules(All);
}
