using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Commands of a master that are lost without an error reply.</summary>
public sealed class LostWriteTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly TestClient _master;

    public LostWriteTests()
    {
        _node.Do("JSON.SET", "j", "$", "{}");
        _master = _node.Connect();
        _master.Session.Kind = SessionKind.Master;
        _master.Session.IsFromRedis8 = true;
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("JSON.SET j $.a.b.c 1", 1)]
    [InlineData("JSON.SET j .a.b 1 NX", 1)]
    [InlineData("JSON.MERGE j $.a.b 1", 1)]
    [InlineData("JSON.MSET k $ 1 j $.a.b 1", 1)]
    [InlineData("JSON.ARRAPPEND j $.a 1", 1)]
    [InlineData("JSON.ARRINSERT j $.a 0 1", 1)]
    [InlineData("JSON.STRAPPEND j $.a \"x\"", 1)]
    [InlineData("JSON.NUMINCRBY j $.a 1", 1)]
    [InlineData("JSON.SET j $.a 1", 0)]
    [InlineData("JSON.CLEAR j $.a", 0)]
    [InlineData("JSON.DEL j $.a", 0)]
    public void A_masters_write_to_a_missing_JSON_path_is_lost(string command, int losses)
    {
        _node.Do(command.Split(' '));
        Assert.Empty(_node.Engine.LostWrites.Lines);

        _master.DoMany(command.Split(' '));

        Assert.Equal(losses, _node.Engine.LostWrites.Lines.Count);
        Assert.Equal(losses, _node.Engine.Statistics.UnexpectedErrorReplies);
        Assert.Equal(_node.Engine.LostWrites.Lines, _node.Server.Warnings);
    }

    [Fact]
    public void An_acceptance_covers_repetitions_but_no_new_loss()
    {
        SendUnknown("first");
        _node.Engine.LostWrites.Accept();
        SendUnknown("first");
        Assert.False(_node.Engine.LostWrites.BlocksHandover);

        SendUnknown("second");
        Assert.True(_node.Engine.LostWrites.BlocksHandover);
    }

    [Fact]
    public void The_list_is_bounded_and_says_so()
    {
        for (int key = 0; key < 200; key++)
        {
            SendUnknown($"{key}");
        }

        Assert.Equal(["Further losses are not listed"], _node.Engine.LostWrites.Lines.Skip(100));
    }

    private void SendUnknown(string key) => _master.DoMany($"_FT.NEWER {key} word 1".Split(' '));
}
