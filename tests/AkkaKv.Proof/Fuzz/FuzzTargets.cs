using AkkaKv.Modules;
using AkkaKv.Proof.Fuzz.Targets;
using AkkaKv.Tests.Persistence.Newer;

namespace AkkaKv.Proof.Fuzz;

/// <summary>The list of all fuzz targets.</summary>
internal static class FuzzTargets
{
    private static readonly (string Name, Func<IFuzzTarget> Make)[] All =
    [
        (RequestParserFuzzTarget.TargetName, () => new RequestParserFuzzTarget()),
        (ChannelFuzzTarget.TargetName, () => new ChannelFuzzTarget()),
        (RdbFuzzTarget.TargetName, () => new RdbFuzzTarget()),
        ("hashtemplates", () => new RdbFuzzTarget("hashtemplates", random => RandomNewerRdb.Templates(random).File)),
        ("roaring", () => new RdbFuzzTarget("roaring", random => RandomNewerRdb.Bitmap(random).File)),
        ("compressedrdb", () => new RdbFuzzTarget("compressedrdb", random => RandomNewerRdb.Compressed(random, keysMax: 30).File)),
        ("rejson1", () => new RdbFuzzTarget("rejson1", random => RandomNewerRdb.Json(random).File)),
        (AofFuzzTarget.TargetName, () => new AofFuzzTarget()),
        (DumpPayloadFuzzTarget.TargetName, () => new DumpPayloadFuzzTarget()),
        (SketchFuzzTarget.TargetName, () => new SketchFuzzTarget()),
        (AggregateFuzzTarget.TargetName, () => new AggregateFuzzTarget()),
        (BloomAndCuckooFuzzTarget.TargetName, () => new BloomAndCuckooFuzzTarget()),
        (VectorSetFuzzTarget.TargetName, () => new VectorSetFuzzTarget()),
        (TimeSeriesFuzzTarget.TargetName, () => new TimeSeriesFuzzTarget()),
        (SuggestionFuzzTarget.TargetName, () => new SuggestionFuzzTarget()),
        (SearchCommandFuzzTarget.TargetName, () => new SearchCommandFuzzTarget()),
        (ArrayFuzzTarget.TargetName, () => new ArrayFuzzTarget()),
        (ArchiveManifestFuzzTarget.TargetName, () => new ArchiveManifestFuzzTarget()),
        (ReplicationFuzzTarget.TargetName, () => new ReplicationFuzzTarget()),
        (HttpFuzzTarget.TargetName, () => new HttpFuzzTarget()),
        (HoconFuzzTarget.TargetName, () => new HoconFuzzTarget()),
        (SearchQueryFuzzTarget.TargetName, () => new SearchQueryFuzzTarget()),
        (IndexSchemaFuzzTarget.TargetName, () => new IndexSchemaFuzzTarget()),
        (RemotingFuzzTarget.TargetName, () => new RemotingFuzzTarget()),
        (SentinelHelloFuzzTarget.TargetName, () => new SentinelHelloFuzzTarget()),
        (AclRulesFuzzTarget.TargetName, () => new AclRulesFuzzTarget()),
        (PartialSearchResultFuzzTarget.TargetName, () => new PartialSearchResultFuzzTarget()),
        (JsonTextFuzzTarget.TargetName, () => new JsonTextFuzzTarget()),
        (LuaFuzzTarget.TargetName, () => new LuaFuzzTarget()),
        (JsonPathFuzzTarget.TargetName, () => new JsonPathFuzzTarget()),
        (VectorFilterFuzzTarget.TargetName, () => new VectorFilterFuzzTarget()),
    ];

    /// <summary>The names of all fuzz targets.</summary>
    public static IEnumerable<string> Names => All.Select(target => target.Name);

    /// <summary>Creates the fuzz target with the given name.</summary>
    public static IFuzzTarget Make(string name)
    {
        // Not earlier: instrumented code can run only once the coverage map is attached.
        ModuleTypes.Register();
        return All.First(target => target.Name == name).Make();
    }
}
