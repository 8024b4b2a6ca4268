using System.Text.Json.Nodes;
using AkkaKv.EndToEnd.Tests.Backups;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>
/// Opens the same documents, filters, vector sets, indexes and users in each form in which f12ec17 stores them. Earlier releases have neither these types nor
/// archives.
/// </summary>
public sealed class ReleasedModuleDataTests : IDisposable
{
    private const string Release = "f12ec17";

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task A_directory_opens_whole(string appendOnly)
    {
        PastReleaseDataFiles.Copy(PastReleaseDataFiles.PathOf(Release, "modules"), _directory.FullName);

        using var node = await DataNode.StartAsync($"akkakv.data-dir={_directory.FullName}", "akkakv.name=node", $"akkakv.persistence.appendonly={appendOnly}");

        await AssertWholeAsync(node);
    }

    [Theory]
    [InlineData("archive")]
    [InlineData("continuous-archive")]
    public async Task An_archive_is_intact_and_is_restored_whole(string archive)
    {
        PastReleaseDataFiles.Copy(PastReleaseDataFiles.PathOf(Release, archive), _directory.FullName);
        using var node = await DataNode.StartAsync();

        await BackupCommandRunner.RunAsync(0, "backup", "verify", _directory.FullName);
        await BackupCommandRunner.RunAsync(0, "restore", _directory.FullName, "--to", $"127.0.0.1:{node.Port}");

        await AssertWholeAsync(node);
    }

    private static async Task AssertWholeAsync(DataNode node)
    {
        await Eventually.TrueAsync("the index", async () =>
            (await node.CallAsync("FT.INFO", "docs")).Items.Chunk(2).Single(pair => pair[0].Text == "indexing")[1].Text == "0");
        var facts = JsonNode.Parse(await File.ReadAllTextAsync(PastReleaseDataFiles.PathOf(Release, "modules.json")))!;
        foreach (var (request, expected) in facts["expected"]!.AsObject())
        {
            Assert.Equal((request, expected!.ToJsonString()), (request, AsJson(await node.CallAsync(request.Split(' '))).ToJsonString()));
        }
    }

    private static JsonNode AsJson(RespValue reply) => reply.Kind switch
    {
        RespKind.Integer => JsonValue.Create(reply.Integer),
        RespKind.Array => new JsonArray([.. reply.Items.Select(AsJson)]),
        _ => JsonValue.Create(reply.Text),
    };
}
