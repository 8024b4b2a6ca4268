namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on Bloom filters.</summary>
internal static class BloomCommandSamples
{
    public static readonly CommandSample[] All =
    [
        new("bf.add", "BF.ADD f a", ReplyShape.Boolean),
        new("bf.card", "BF.CARD f", ReplyShape.Integer, "BF.ADD f a"),
        new("bf.debug", "BF.DEBUG f", ReplyShape.Array, "BF.ADD f a"),
        new("bf.exists", "BF.EXISTS f a", ReplyShape.Boolean, "BF.ADD f a"),
        new("bf.info", "BF.INFO f", ReplyShape.Map, "BF.ADD f a"),
        new("bf.insert", "BF.INSERT f CAPACITY 50 ITEMS a b", ReplyShape.Array),
        new("bf.loadchunk", "BF.LOADCHUNK f 4 abc", ReplyShape.Ok, "BF.ADD f a"),
        new("bf.madd", "BF.MADD f a b", ReplyShape.Array),
        new("bf.mexists", "BF.MEXISTS f a b", ReplyShape.Array, "BF.ADD f a"),
        new("bf.reserve", "BF.RESERVE f 0.01 50", ReplyShape.Ok),
        new("bf.scandump", "BF.SCANDUMP f 0", ReplyShape.Array, "BF.ADD f a"),
    ];
}
