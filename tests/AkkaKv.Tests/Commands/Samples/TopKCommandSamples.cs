namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on top-k lists.</summary>
internal static class TopKCommandSamples
{
    public static readonly CommandSample[] All =
    [
        new("topk.add", "TOPK.ADD k a", ReplyShape.Array, "TOPK.RESERVE k 3"),
        new("topk.count", "TOPK.COUNT k a", ReplyShape.Array, "TOPK.RESERVE k 3"),
        new("topk.incrby", "TOPK.INCRBY k a 2", ReplyShape.Array, "TOPK.RESERVE k 3"),
        new("topk.info", "TOPK.INFO k", ReplyShape.Map, "TOPK.RESERVE k 3"),
        new("topk.list", "TOPK.LIST k WITHCOUNT", ReplyShape.Array, "TOPK.RESERVE k 3", "TOPK.ADD k a"),
        new("topk.query", "TOPK.QUERY k a", ReplyShape.Array, "TOPK.RESERVE k 3"),
        new("topk.reserve", "TOPK.RESERVE k 3", ReplyShape.Ok),
    ];
}
