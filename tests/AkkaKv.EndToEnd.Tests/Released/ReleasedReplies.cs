using System.Text.Json.Nodes;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>Compares a server's replies with those that a release gave for the same data.</summary>
internal static class ReleasedReplies
{
    /// <summary>Waits until the index <c>docs</c> is rebuilt, and then sends each request of the file.</summary>
    public static async Task AssertAsync(string file, Func<string[], Task<RespValue>> call)
    {
        await Eventually.TrueAsync("the index", async () =>
            (await call(["FT.INFO", "docs"])).Items.Chunk(2).Single(pair => pair[0].Text == "indexing")[1].Text == "0");
        var facts = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        foreach (var (request, expected) in facts["expected"]!.AsObject())
        {
            Assert.Equal((request, expected?.ToJsonString()), (request, AsJson(await call(request.Split(' ')))?.ToJsonString()));
        }
    }

    private static JsonNode? AsJson(RespValue reply) => reply switch
    {
        { IsNull: true } => null,
        { Kind: RespKind.Integer } => JsonValue.Create(reply.Integer),
        { Kind: RespKind.Array } => new JsonArray([.. reply.Items.Select(AsJson)]),
        _ => JsonValue.Create(reply.Text),
    };
}
