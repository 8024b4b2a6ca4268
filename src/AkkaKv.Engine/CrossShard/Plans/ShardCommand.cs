using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>A command whose keys one shard owns.</summary>
/// <param name="shard">That shard.</param>
/// <param name="words">The command's name and arguments.</param>
/// <param name="source">The client's command from which it was made.</param>
internal sealed class ShardCommand(string shard, IReadOnlyList<byte[]> words, ClientCommand source)
{
    public string Shard => shard;

    public IReadOnlyList<byte[]> Words => words;

    public int Database { get; init; } = source.Database;

    /// <summary>The reply, if the command has run as a probe at another shard.</summary>
    public byte[]? Reply { get; set; }

    public PartCommand ToMessage() => new()
    {
        Words = { words.Select(word => UnsafeByteOperations.UnsafeWrap(word)) },
        Database = Database,
        IsResp3 = source.Session.Reply.RespVersion == 3,
        IsNoTouch = source.Session.IsNoTouch,
    };
}
