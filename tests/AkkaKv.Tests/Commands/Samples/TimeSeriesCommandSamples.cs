namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on time series.</summary>
internal static class TimeSeriesCommandSamples
{
    public static readonly CommandSample[] All =
    [
        new("ts.add", "TS.ADD k 1 1.5", ReplyShape.Integer),
        new("ts.alter", "TS.ALTER k RETENTION 5", ReplyShape.Ok, "TS.ADD k 1 1 LABELS a b"),
        new("ts.create", "TS.CREATE k", ReplyShape.Ok),
        new("ts.createrule", "TS.CREATERULE k d AGGREGATION avg 5", ReplyShape.Ok, "TS.CREATE k", "TS.CREATE d"),
        new("ts.decrby", "TS.DECRBY k 1", ReplyShape.Integer),
        new("ts.del", "TS.DEL k - +", ReplyShape.Integer, "TS.ADD k 1 1 LABELS a b"),
        new("ts.deleterule", "TS.DELETERULE k d", ReplyShape.Ok, "TS.CREATE k", "TS.CREATE d", "TS.CREATERULE k d AGGREGATION avg 5"),
        new("ts.get", "TS.GET k", ReplyShape.Array, "TS.ADD k 1 1 LABELS a b"),
        new("ts.incrby", "TS.INCRBY k 1", ReplyShape.Integer),
        new("ts.info", "TS.INFO k", ReplyShape.Map, "TS.ADD k 1 1 LABELS a b"),
        new("ts.madd", "TS.MADD k 2 2", ReplyShape.Array, "TS.ADD k 1 1 LABELS a b"),
        new("ts.mget", "TS.MGET FILTER a=b", ReplyShape.Map, "TS.ADD k 1 1 LABELS a b", "TS.CREATE l LABELS a b"),
        new("ts.mrange", "TS.MRANGE - + FILTER a=b", ReplyShape.Map, "TS.ADD k 1 1 LABELS a b", "TS.CREATE l LABELS a b"),
        new("ts.mrevrange", "TS.MREVRANGE - + FILTER a=b", ReplyShape.Map, "TS.ADD k 1 1 LABELS a b", "TS.CREATE l LABELS a b"),
        new("ts.queryindex", "TS.QUERYINDEX a=b", ReplyShape.Set, "TS.ADD k 1 1 LABELS a b"),
        new("ts.range", "TS.RANGE k - +", ReplyShape.Array, "TS.ADD k 1 1 LABELS a b"),
        new("ts.revrange", "TS.REVRANGE k - +", ReplyShape.Array, "TS.ADD k 1 1 LABELS a b"),
    ];
}
