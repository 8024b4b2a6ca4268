using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Router.Harness;

/// <summary>A client of the router. Requests are inline commands and replies are <see cref="CompactReplyFormatter"/>s, both separated by <c>|</c>.</summary>
internal sealed class RouterClient(RouterSimulation world, FakeSocket socket)
{
    public FakeSocket Socket => socket;

    public bool IsClosed => socket.IsClosedByRouter;

    /// <summary>
    /// Whether the test client sends requests as RESP arrays, as client libraries do, instead of as inline commands. Arguments are then split at every space
    /// and cannot be quoted.
    /// </summary>
    public bool SendsArrays { get; set; }

    /// <summary>Sends a pipeline, and runs the router and masters until they are idle.</summary>
    public void Send(string pipeline)
    {
        socket.Write(
            Encoding.Latin1.GetBytes(string.Concat(pipeline.Split('|').Select(request => SendsArrays ? AsArray(request.Split(' ')) : $"{request}\r\n"))));
        world.Settle();
    }

    /// <summary>Returns, in short form, the complete replies that have arrived since the last call.</summary>
    public string Read() => string.Join('|', ReadValues().Select(CompactReplyFormatter.Of));

    /// <summary>Like <see cref="Read"/>, but returns the router's replies as parsed RESP values instead of abbreviated text.</summary>
    public List<RespValue> ReadValues()
    {
        world.Settle();
        var (bytes, reader, replies) = (socket.FromRouter.ToArray(), new ReplyReader(), new List<RespValue>());
        for (var position = 0; reader.Read(bytes, ref position, out var reply) == ParseStatus.Ok;)
        {
            replies.Add(reply);
            socket.FromRouter.RemoveRange(0, socket.FromRouter.Count - (bytes.Length - position));
        }

        return replies;
    }

    public string Ask(string pipeline)
    {
        Send(pipeline);
        return Read();
    }

    /// <summary>Advances the simulated time, then returns the replies that have arrived, as <see cref="Read"/> does.</summary>
    public string ReadAfter(long milliseconds)
    {
        world.Pass(milliseconds);
        return Read();
    }

    private static string AsArray(string[] words) => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}";
}
