using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

public sealed class RetrySafeCommandTests
{
    public static TheoryData<string> Writing => [.. RetrySafeWrites.Rules.Keys];

    [Theory]
    [MemberData(nameof(Writing))]
    public void A_repeatable_command_leaves_the_same_data_when_it_is_repeated(string name)
    {
        CommandSample sample = ServedCommandSamples.All.Single(sample => sample.Row == name);
        using var node = new TestNode();
        foreach (string line in sample.Preparation)
        {
            node.Line(line);
        }

        node.Line(sample.Request);
        string after = node.Line("DEBUG DIGEST");
        node.Line(sample.Request);
        Assert.Equal(after, node.Line("DEBUG DIGEST"));
    }

    [Theory]
    [InlineData("SET k v", true)]
    [InlineData("SET k v EX 10", true)]
    [InlineData("SET k v NX", false)]
    [InlineData("SET k v GET", false)]
    [InlineData("SET k v NX GET", false)]
    [InlineData("SET k v PX 10 NX", false)]
    [InlineData("SET k v IFEQ w", false)]
    [InlineData("DELEX k IFEQ w", false)]
    [InlineData("MSETEX 1 k v NX", false)]
    [InlineData("HSETEX k FNX FIELDS 1 f v", false)]
    [InlineData("HGETDEL k FIELDS 1 f", false)]
    [InlineData("INCREX k", false)]
    [InlineData("SETNX k v", false)]
    [InlineData("HSETNX k f v", false)]
    [InlineData("MSETNX k v", false)]
    [InlineData("SETBIT k 1 1", false)]
    [InlineData("EXPIRE k 10", true)]
    [InlineData("EXPIRE k 10 NX", false)]
    [InlineData("ZADD k INCR 1 m", false)]
    [InlineData("JSON.SET k $ 1", true)]
    [InlineData("JSON.SET k $ 1 NX", false)]
    [InlineData("JSON.SET k $..a 1", false)]
    [InlineData("BF.ADD k a", false)]
    [InlineData("MULTI;ZADD k 1.5 m;HSET h f v;EXEC", true)]
    [InlineData("MULTI;SET k v;INCR n;EXEC", false)]
    [InlineData("MULTI;GET k;DEL k;EXEC", false)]
    [InlineData("MULTI;BLPOP k 0;EXEC", false)]
    [InlineData("BLPOP k 0", true)]
    [InlineData("INCR n;BLPOP k 0", false)]
    public void Requests_are_repeatable_only_if_none_is_cumulative_or_conditional(string requests, bool isRepeatable)
    {
        using var node = new TestNode();
        TestClient client = node.Connect();
        foreach (string request in requests.Split(';'))
        {
            client.DoMany(request.Split(' '));
        }

        Assert.Equal(isRepeatable, client.Session.Effects != RequestRetrySafety.Unrepeatable);
    }

    [Theory]
    [InlineData("setnx", false)]
    [InlineData("get", true)]
    [InlineData("sadd", true)]
    [InlineData("incr", false)]
    [InlineData("rpush", false)]
    [InlineData("zadd", false)]
    [InlineData("eval", false)]
    public void Cumulative_commands_are_not_repeatable(string name, bool isRepeatable)
    {
        CommandRow row = CommandTable.Default.FindServed(System.Text.Encoding.ASCII.GetBytes(name))!;
        Assert.Equal(isRepeatable, row.Has(CommandFlags.ReadOnly) || row.RetrySafetyRule == WriteRetrySafetyRule.Always);
    }
}
