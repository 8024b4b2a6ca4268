using AkkaKv.Engine.Sessions;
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

    public ClientCommand Source => source;

    public ClientSession Session => source.Session;

    /// <summary>The protocol of the reply, if it is not the one that the session has when the command is sent.</summary>
    public int? RespVersion { get; init; }

    /// <summary>Whether the keys' access clocks stay as they are; null if the session decides.</summary>
    public bool? IsNoTouch { get; init; }

    /// <summary>Whether this SREM stands for an SPOP whose members a probe has chosen.</summary>
    public bool IsPop { get; init; }

    /// <summary>The keyspace events of the key, in place of the command's own; null for those.</summary>
    public EventNames? Events { get; set; }

    /// <summary>Set if the command leaves the other ends of its rules to <see cref="SeriesCalls"/>.</summary>
    public SeriesCall? Series { get; init; }

    public int Database { get; init; } = source.Database;

    /// <summary>The reply, if the command has run as a probe at another shard.</summary>
    public byte[]? Reply { get; set; }

    public PartCommand ToMessage() => new()
    {
        Words = { words.Select(word => UnsafeByteOperations.UnsafeWrap(word)) },
        Database = Database,
        IsResp3 = (RespVersion ?? Session.Reply.RespVersion) == 3,
        IsNoTouch = IsNoTouch ?? Session.IsNoTouch,
        IsPop = IsPop,
        Events = Events,
        Series = Series,
    };
}
