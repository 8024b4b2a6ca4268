namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on t-digests.</summary>
internal static class TDigestCommandSamples
{
    public static readonly CommandSample[] All =
    [
        new("tdigest.add", "TDIGEST.ADD k 1.5", ReplyShape.Ok, "TDIGEST.CREATE k"),
        new("tdigest.byrank", "TDIGEST.BYRANK k 1", ReplyShape.Array, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.byrevrank", "TDIGEST.BYREVRANK k 1", ReplyShape.Array, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.cdf", "TDIGEST.CDF k 2", ReplyShape.Array, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.create", "TDIGEST.CREATE k", ReplyShape.Ok),
        new("tdigest.info", "TDIGEST.INFO k", ReplyShape.Map, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.max", "TDIGEST.MAX k", ReplyShape.Double, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.merge", "TDIGEST.MERGE k 1 k", ReplyShape.Ok, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.min", "TDIGEST.MIN k", ReplyShape.Double, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.quantile", "TDIGEST.QUANTILE k 0.5", ReplyShape.Array, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.rank", "TDIGEST.RANK k 2", ReplyShape.Array, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.reset", "TDIGEST.RESET k", ReplyShape.Ok, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.revrank", "TDIGEST.REVRANK k 2", ReplyShape.Array, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
        new("tdigest.trimmed_mean", "TDIGEST.TRIMMED_MEAN k 0.1 0.9", ReplyShape.Double, "TDIGEST.CREATE k", "TDIGEST.ADD k 1 2 3"),
    ];
}
