namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on vector sets.</summary>
internal static class VectorSetCommandSamples
{
    private const string Create = "VADD k VALUES 2 1 0 a SETATTR {}";

    public static readonly CommandSample[] All =
    [
        new("VADD", "VADD k VALUES 2 0 1 b", ReplyShape.Boolean),
        new("VCARD", "VCARD k", ReplyShape.Integer, Create),
        new("VDIM", "VDIM k", ReplyShape.Integer, Create),
        new("VEMB", "VEMB k a", ReplyShape.Array, Create),
        new("VGETATTR", "VGETATTR k a", ReplyShape.Bulk, Create),
        new("VINFO", "VINFO k", ReplyShape.Map, Create),
        new("VISMEMBER", "VISMEMBER k a", ReplyShape.Boolean, Create),
        new("VLINKS", "VLINKS k a", ReplyShape.Array, Create),
        new("VLOAD", "VLOAD k a {} damaged", ReplyShape.Error),
        new("VRANDMEMBER", "VRANDMEMBER k", ReplyShape.Bulk, Create),
        new("VRANGE", "VRANGE k - +", ReplyShape.Array, Create),
        new("VREM", "VREM k a", ReplyShape.Boolean, Create),
        new("VSETATTR", "VSETATTR k a []", ReplyShape.Boolean, Create),
        new("VSIM", "VSIM k ELE a WITHSCORES", ReplyShape.Map, Create),
    ];
}
