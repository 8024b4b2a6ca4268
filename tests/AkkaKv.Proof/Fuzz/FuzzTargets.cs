using AkkaKv.Proof.Fuzz.Targets;

namespace AkkaKv.Proof.Fuzz;

/// <summary>The list of all fuzz targets.</summary>
internal static class FuzzTargets
{
    private static readonly (string Name, Func<IFuzzTarget> Make)[] All =
    [
        (RequestTarget.TargetName, () => new RequestTarget()),
        (RdbTarget.TargetName, () => new RdbTarget()),
        (AofTarget.TargetName, () => new AofTarget()),
        (DumpTarget.TargetName, () => new DumpTarget()),
        (SketchTarget.TargetName, () => new SketchTarget()),
        (AggregateTarget.TargetName, () => new AggregateTarget()),
        (BloomAndCuckooFuzzTarget.TargetName, () => new BloomAndCuckooFuzzTarget()),
        (VectorSetTarget.TargetName, () => new VectorSetTarget()),
        (ArchiveTarget.TargetName, () => new ArchiveTarget()),
        (ReplicationTarget.TargetName, () => new ReplicationTarget()),
        (HoconTarget.TargetName, () => new HoconTarget()),
        (QueryTarget.TargetName, () => new QueryTarget()),
        (SchemaTarget.TargetName, () => new SchemaTarget()),
        (RemotingTarget.TargetName, () => new RemotingTarget()),
        (SentinelHelloFuzzTarget.TargetName, () => new SentinelHelloFuzzTarget()),
        (AclRulesFuzzTarget.TargetName, () => new AclRulesFuzzTarget()),
        (PartialSearchResultFuzzTarget.TargetName, () => new PartialSearchResultFuzzTarget()),
        (JsonTextTarget.TargetName, () => new JsonTextTarget()),
        (LuaTarget.TargetName, () => new LuaTarget()),
        (JsonPathTarget.TargetName, () => new JsonPathTarget()),
        (VectorFilterTarget.TargetName, () => new VectorFilterTarget()),
    ];

    /// <summary>The names of all fuzz targets.</summary>
    public static IEnumerable<string> Names => All.Select(target => target.Name);

    /// <summary>Creates the fuzz target with the given name.</summary>
    public static IFuzzTarget Make(string name) => All.First(target => target.Name == name).Make();
}
