using System.Text;
using AkkaKv.Engine.Sessions;
using AkkaKv.Persistence;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Filters;

/// <summary>Helpers for the tests of Bloom and cuckoo filters. A "family" is the command prefix: BF or CF.</summary>
internal static class FilterTestHelpers
{
    /// <summary>Consecutive numbers from <paramref name="first"/>, for use as filter items.</summary>
    public static string[] Numbers(int first, int count) => [.. Enumerable.Range(first, count).Select(number => $"{number}")];

    /// <summary>Decodes hexadecimal digits into a string with one character per byte, for use as a command argument.</summary>
    public static string Bytes(string hex) => Encoding.Latin1.GetString(Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal)));

    public static string AsArgument(this RespValue value) => Encoding.Latin1.GetString(value.Bytes);

    /// <summary>Sends a command with the items appended as arguments, and returns the sum of the replies.</summary>
    public static long Sum(this TestNode node, string line, string[] items) => node.Do([.. line.Split(' '), .. items]).Items.Sum(reply => reply.Integer);

    public static string DigestOf(this TestNode node, string key) => DataDigest.OfValue(node.Store[0].Find(Encoding.ASCII.GetBytes(key)));

    /// <summary>The chunks that SCANDUMP returns for a filter, without the end marker.</summary>
    public static List<(string Position, string Data)> Chunks(this TestNode node, string family, string key)
    {
        List<(string, string)> chunks = [];
        for (RespValue reply = node.Do($"{family}.SCANDUMP", key, "0"); reply[0].Integer != 0; reply = node.Do($"{family}.SCANDUMP", key, reply[0].Text))
        {
            chunks.Add((reply[0].Text, reply[1].AsArgument()));
        }

        return chunks;
    }

    /// <summary>Executes commands as if they were replicated from the node's master, and asserts that none fails.</summary>
    public static void Replay(this TestNode replica, byte[] stream)
    {
        TestClient master = replica.Connect();
        master.Session.Kind = SessionKind.Master;
        RequestBatch batch = new();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(stream, 0, stream.Length, batch, out _));
        for (int i = 0; i < batch.Count; i++)
        {
            replica.Engine.Execute(master.Session, batch[i], replica.NowMs);
        }

        Assert.Equal(0, master.Session.Reply.ErrorCount);
    }
}
