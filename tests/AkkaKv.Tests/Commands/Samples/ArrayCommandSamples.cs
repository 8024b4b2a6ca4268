namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on arrays.</summary>
internal static class ArrayCommandSamples
{
    public static readonly CommandSample[] All =
    [
        new("arcount", "ARCOUNT k", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("ardel", "ARDEL k 0", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("ardelrange", "ARDELRANGE k 0 5", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("arget", "ARGET k 0", ReplyShape.Bulk, "ARSET k 0 1 2"),
        new("argetrange", "ARGETRANGE k 0 5", ReplyShape.Array, "ARSET k 0 1 2"),
        new("argrep", "ARGREP k - + EXACT 1", ReplyShape.Array, "ARSET k 0 1 2"),
        new("arinfo", "ARINFO k FULL", ReplyShape.Map, "ARSET k 0 1 2"),
        new("arinsert", "ARINSERT k a", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("arlastitems", "ARLASTITEMS k 2", ReplyShape.Array, "ARSET k 0 1 2"),
        new("arlen", "ARLEN k", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("armget", "ARMGET k 0 5", ReplyShape.Array, "ARSET k 0 1 2"),
        new("armset", "ARMSET k 5 a", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("arnext", "ARNEXT k", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("arop", "AROP k 0 5 SUM", ReplyShape.Bulk, "ARSET k 0 1 2"),
        new("arring", "ARRING k 3 a", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("arscan", "ARSCAN k 0 5", ReplyShape.Array, "ARSET k 0 1 2"),
        new("arseek", "ARSEEK k 5", ReplyShape.Integer, "ARSET k 0 1 2"),
        new("arset", "ARSET k 5 a", ReplyShape.Integer, "ARSET k 0 1 2"),
    ];
}
