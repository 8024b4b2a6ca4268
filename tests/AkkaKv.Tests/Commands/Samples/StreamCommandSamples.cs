namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Sample requests for the stream commands, each with its expected reply type.</summary>
internal static class StreamCommandSamples
{
    public static readonly CommandSample[] All =
    [
        new("xack", "XACK x g 1-1", ReplyShape.Integer, "XGROUP CREATE x g $ MKSTREAM"),
        new("xackdel", "XACKDEL x g IDS 1 1-1", ReplyShape.Array, "XGROUP CREATE x g $ MKSTREAM"),
        new("xadd", "XADD x 1-1 f v", ReplyShape.Bulk),
        new("xautoclaim", "XAUTOCLAIM x g c 0 -", ReplyShape.Array, "XGROUP CREATE x g $ MKSTREAM"),
        new("xcfgset", "XCFGSET x IDMP-MAXSIZE 5", ReplyShape.Ok, "XADD x 1-1 f v"),
        new("xclaim", "XCLAIM x g c 0 1-1", ReplyShape.Array, "XGROUP CREATE x g $ MKSTREAM"),
        new("xdel", "XDEL x 1-1", ReplyShape.Integer, "XADD x 1-1 f v"),
        new("xdelex", "XDELEX x IDS 1 1-1", ReplyShape.Array, "XADD x 1-1 f v"),
        new("xgroup|create", "XGROUP CREATE x g $ MKSTREAM", ReplyShape.Ok),
        new("xgroup|createconsumer", "XGROUP CREATECONSUMER x g c", ReplyShape.Integer, "XGROUP CREATE x g $ MKSTREAM"),
        new("xgroup|delconsumer", "XGROUP DELCONSUMER x g c", ReplyShape.Integer, "XGROUP CREATE x g $ MKSTREAM"),
        new("xgroup|destroy", "XGROUP DESTROY x g", ReplyShape.Integer, "XGROUP CREATE x g $ MKSTREAM"),
        new("xgroup|help", "XGROUP HELP", ReplyShape.Array),
        new("xgroup|setid", "XGROUP SETID x g 5-5", ReplyShape.Ok, "XGROUP CREATE x g $ MKSTREAM"),
        new("xidmprecord", "XIDMPRECORD x p i 1-1", ReplyShape.Ok, "XADD x 1-1 f v"),
        new("xinfo|consumers", "XINFO CONSUMERS x g", ReplyShape.Array, "XGROUP CREATE x g $ MKSTREAM"),
        new("xinfo|groups", "XINFO GROUPS x", ReplyShape.Array, "XGROUP CREATE x g $ MKSTREAM"),
        new("xinfo|help", "XINFO HELP", ReplyShape.Array),
        new("xinfo|stream", "XINFO STREAM x FULL", ReplyShape.Map, "XGROUP CREATE x g $ MKSTREAM"),
        new("xlen", "XLEN x", ReplyShape.Integer, "XADD x 1-1 f v"),
        new("xnack", "XNACK x g FAIL IDS 1 1-1", ReplyShape.Integer, "XGROUP CREATE x g $ MKSTREAM"),
        new("xpending", "XPENDING x g", ReplyShape.Array, "XGROUP CREATE x g $ MKSTREAM"),
        new("xrange", "XRANGE x - +", ReplyShape.Array, "XADD x 1-1 f v"),
        new("xread", "XREAD STREAMS x y 0 0", ReplyShape.Map, "XADD x 1-1 f v", "XADD y 1-1 f v"),
        new("xreadgroup", "XREADGROUP GROUP g c STREAMS x y > 0", ReplyShape.Map, "XGROUP CREATE x g $ MKSTREAM", "XGROUP CREATE y g $ MKSTREAM",
            "XADD x 1-1 f v"),
        new("xrevrange", "XREVRANGE x + -", ReplyShape.Array, "XADD x 1-1 f v"),
        new("xsetid", "XSETID x 5-5", ReplyShape.Ok, "XADD x 1-1 f v"),
        new("xtrim", "XTRIM x MAXLEN 0", ReplyShape.Integer, "XADD x 1-1 f v"),
    ];
}
