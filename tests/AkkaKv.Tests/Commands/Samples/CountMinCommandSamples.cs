namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Sample requests for the count-min sketch (CMS) commands.</summary>
internal static class CountMinCommandSamples
{
    public static readonly CommandSample[] All =
    [
        new("cms.incrby", "CMS.INCRBY k a 2", ReplyShape.Array, "CMS.INITBYDIM k 20 3"),
        new("cms.info", "CMS.INFO k", ReplyShape.Map, "CMS.INITBYDIM k 20 3"),
        new("cms.initbydim", "CMS.INITBYDIM k 20 3", ReplyShape.Ok),
        new("cms.initbyprob", "CMS.INITBYPROB k 0.1 0.1", ReplyShape.Ok),
        new("cms.merge", "CMS.MERGE k 1 k WEIGHTS 2", ReplyShape.Ok, "CMS.INITBYDIM k 20 3"),
        new("cms.query", "CMS.QUERY k a", ReplyShape.Array, "CMS.INITBYDIM k 20 3"),
    ];
}
