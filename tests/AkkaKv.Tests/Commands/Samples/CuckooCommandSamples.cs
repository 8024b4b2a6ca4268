namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on cuckoo filters.</summary>
internal static class CuckooCommandSamples
{
    public static readonly CommandSample[] All =
    [
        new("cf.add", "CF.ADD f a", ReplyShape.Boolean),
        new("cf.addnx", "CF.ADDNX f a", ReplyShape.Boolean),
        new("cf.compact", "CF.COMPACT f", ReplyShape.Ok, "CF.ADD f a"),
        new("cf.count", "CF.COUNT f a", ReplyShape.Integer, "CF.ADD f a"),
        new("cf.debug", "CF.DEBUG f", ReplyShape.Bulk, "CF.ADD f a"),
        new("cf.del", "CF.DEL f a", ReplyShape.Boolean, "CF.ADD f a"),
        new("cf.exists", "CF.EXISTS f a", ReplyShape.Boolean, "CF.ADD f a"),
        new("cf.info", "CF.INFO f", ReplyShape.Map, "CF.ADD f a"),
        new("cf.insert", "CF.INSERT f CAPACITY 50 ITEMS a b", ReplyShape.Array),
        new("cf.insertnx", "CF.INSERTNX f ITEMS a a", ReplyShape.Array),
        new("cf.loadchunk", "CF.LOADCHUNK f 4 abc", ReplyShape.Ok, "CF.ADD f a"),
        new("cf.mexists", "CF.MEXISTS f a b", ReplyShape.Array, "CF.ADD f a"),
        new("cf.reserve", "CF.RESERVE f 50", ReplyShape.Ok),
        new("cf.scandump", "CF.SCANDUMP f 0", ReplyShape.Array, "CF.ADD f a"),
    ];
}
