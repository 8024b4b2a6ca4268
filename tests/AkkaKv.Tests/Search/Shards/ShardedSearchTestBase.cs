using System.Text;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Search.Shards;

/// <summary>A router and three shards. The first has the keys hello and b, the second c, and the third a.</summary>
public abstract class ShardedSearchTestBase() : RouterTestBase(shards: 3)
{
    protected const string Create = "FT.CREATE idx SCHEMA n NUMERIC";
    protected const string Search = "FT.SEARCH idx * NOCONTENT SORTBY n";
    protected const string AllFound = "[4 a b c hello]";

    /// <summary>Runs a command on one master as if it came from a replication stream, which bypasses the check that the master owns the key's slot.</summary>
    private protected static void Replay(TestMaster master, string line)
    {
        var stream = master.Node.Connect();
        stream.Session.Kind = SessionKind.Master;
        stream.DoMany(line.Split(' '));
    }

    private protected static RespValue Call(RouterClient client, params string[] request)
    {
        client.Socket.Write(Encoding.Latin1.GetBytes($"*{request.Length}\r\n{string.Concat(request.Select(word => $"${word.Length}\r\n{word}\r\n"))}"));
        return client.ReadValues().Single();
    }

    protected void Fill() => Assert.Equal("OK|1|1|1|1", Client.Ask($"{Create}|HSET a n 1|HSET b n 2|HSET c n 3|HSET hello n 4"));

    /// <summary>Sends a request, lets the given simulated time pass, and returns the text of the reply.</summary>
    protected string TextAfter(long milliseconds, string request)
    {
        Client.Send(request);
        World.Pass(milliseconds);
        return Client.ReadValues().Single().Text;
    }
}
