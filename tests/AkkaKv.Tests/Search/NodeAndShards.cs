using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Search;

/// <summary>One node, and a router of three shards, which get the same commands and must answer alike.</summary>
internal sealed class NodeAndShards : IDisposable
{
    private readonly RouterSimulation _world = new(shards: 3);
    private readonly RouterClient _client;

    public NodeAndShards(int protocol = 2)
    {
        _client = _world.Connect();
        Node.Do("HELLO", $"{protocol}");
        AtRouter("HELLO", $"{protocol}");
    }

    public TestNode Node { get; } = new();

    /// <summary>A reply without quotes, and without the times that it reports.</summary>
    public static string Show(RespValue reply) => reply.Kind switch
    {
        RespKind.Null => "nil",
        RespKind.Array or RespKind.Set or RespKind.Map =>
            $"[{string.Join(' ', reply.Items.TakeWhile(item => item is not { Kind: RespKind.SimpleString, Text: "execution_time" }).Select(Show))}]",
        _ => reply.Text,
    };

    /// <summary>Splits a line at spaces, except inside single quotes.</summary>
    public static string[] Words(string line) =>
        [.. line.Split('\'').SelectMany((part, index) => index % 2 == 1 ? [part] : part.Split(' ', StringSplitOptions.RemoveEmptyEntries))];

    public RespValue AtNode(params string[] words) => Node.Do([.. words.Select(word => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(word)))]);

    public RespValue AtRouter(params string[] words)
    {
        string request = $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n"))}";
        _client.Socket.Write(Encoding.UTF8.GetBytes(request));
        return _client.ReadValues().Single();
    }

    /// <summary>Runs each line at both, and returns the last reply.</summary>
    public string Ask(params string[] lines)
    {
        string reply = "";
        foreach (string line in lines)
        {
            reply = Show(AtNode(Words(line)));
            Assert.Equal($"{line}: {reply}", $"{line}: {Show(AtRouter(Words(line)))}");
        }

        return reply;
    }

    public void Dispose()
    {
        Node.Dispose();
        _world.Dispose();
    }
}
