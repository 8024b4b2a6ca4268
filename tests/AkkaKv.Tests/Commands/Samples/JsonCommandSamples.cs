namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Sample requests for the JSON commands, each with the expected reply type.</summary>
internal static class JsonCommandSamples
{
    private const string Document = """JSON.SET j $ {"a":[1,2],"b":true,"n":3,"s":"x"}""";

    public static readonly CommandSample[] All =
    [
        new("json.arrappend", "JSON.ARRAPPEND j $.a 3", ReplyShape.Array, Document),
        new("json.arrindex", "JSON.ARRINDEX j .a 2", ReplyShape.Integer, Document),
        new("json.arrinsert", "JSON.ARRINSERT j $.a 0 0", ReplyShape.Array, Document),
        new("json.arrlen", "JSON.ARRLEN j .a", ReplyShape.Integer, Document),
        new("json.arrpop", "JSON.ARRPOP j .a", ReplyShape.Bulk, Document),
        new("json.arrtrim", "JSON.ARRTRIM j $.a 0 0", ReplyShape.Array, Document),
        new("json.clear", "JSON.CLEAR j $.a", ReplyShape.Integer, Document),
        new("json.debug|help", "JSON.DEBUG HELP", ReplyShape.Array),
        new("json.debug|memory", "JSON.DEBUG MEMORY j", ReplyShape.Integer, Document),
        new("json.del", "JSON.DEL j $.a", ReplyShape.Integer, Document),
        new("json.forget", "JSON.FORGET j $.a", ReplyShape.Integer, Document),
        new("json.get", "JSON.GET j $.a", ReplyShape.Bulk, Document),
        new("json.merge", "JSON.MERGE j $ {\"n\":null}", ReplyShape.Ok, Document),
        new("json.mget", "JSON.MGET j $.n", ReplyShape.Array, Document),
        new("json.mset", "JSON.MSET j $.n 2", ReplyShape.Ok, Document),
        new("json.numincrby", "JSON.NUMINCRBY j $.n 1", ReplyShape.TextOrArray, Document),
        new("json.nummultby", "JSON.NUMMULTBY j $.n 2", ReplyShape.TextOrArray, Document),
        new("json.numpowby", "JSON.NUMPOWBY j $.n 2", ReplyShape.TextOrArray, Document),
        new("json.objkeys", "JSON.OBJKEYS j", ReplyShape.Array, Document),
        new("json.objlen", "JSON.OBJLEN j", ReplyShape.Integer, Document),
        new("json.resp", "JSON.RESP j", ReplyShape.Array, Document),
        new("json.set", "JSON.SET j $.n 2", ReplyShape.Ok, Document),
        new("json.strappend", "JSON.STRAPPEND j $.s \"y\"", ReplyShape.Array, Document),
        new("json.strlen", "JSON.STRLEN j .s", ReplyShape.Integer, Document),
        new("json.toggle", "JSON.TOGGLE j $.b", ReplyShape.Array, Document),
        new("json.type", "JSON.TYPE j $.n", ReplyShape.Array, Document),
    ];
}
