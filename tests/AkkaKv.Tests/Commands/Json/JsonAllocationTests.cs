using AkkaKv.Protocol;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands.Json;

[Collection(AllocationTestCollection.Name)]
public sealed class JsonAllocationTests : JsonCommandTestBase
{
    [Theory]
    [InlineData("JSON.GET j $.a[1].n", "JSON.GET j", "JSON.GET j INDENT _ .s $..n", "JSON.MGET j j $.s", "JSON.RESP j")]
    [InlineData("JSON.GET j $.a[?(@.n>1.5&&@.b==true||$.s=~'^x')].n", "JSON.GET j $.a[1,0]['n','b']", "JSON.GET j $.a[:1]")]
    [InlineData("JSON.TYPE j $.*", "JSON.OBJKEYS j", "JSON.STRLEN j s", "JSON.ARRINDEX j a 1")]
    [InlineData("JSON.SET j $.a[1].n 7", "JSON.SET j $.a[0,1].n 2", "JSON.SET j $.new [1]", "JSON.DEL j new", "JSON.SET k $ {}", "JSON.DEL k")]
    [InlineData("JSON.MSET j $..n 1 j $.s `x`", "JSON.MERGE j $ {`m`:{`x`:1}}", "JSON.MERGE j $ {`m`:null}")]
    [InlineData("JSON.NUMINCRBY j $..n 0.5", "JSON.TOGGLE j $..b", "JSON.STRAPPEND j s ``", "JSON.CLEAR j $..n")]
    [InlineData("JSON.ARRAPPEND j a 1 2", "JSON.ARRINSERT j $.a 2 3", "JSON.ARRPOP j $.a", "JSON.DEL j $.a[2,3]", "JSON.ARRTRIM j a 0 1")]
    public void In_steady_state_the_commands_take_no_managed_memory(params string[] lines)
    {
        Given("{`a`:[{`n`:1,`b`:false},{`n`:2,`b`:true}],`s`:`x`}");
        var encoded = new OutputBuffer();
        foreach (string line in lines)
        {
            Assert.DoesNotContain("(error)", Line(line), StringComparison.Ordinal);
            RequestWriter.Write(encoded, line.Replace('`', '"').Split(' '));
        }

        byte[] bytes = encoded.ToArray();
        var batch = new RequestBatch();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _));
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            for (int i = 0; i < 100 * batch.Count; i++)
            {
                Node.Engine.Execute(Node.Client.Session, batch[i % batch.Count], Node.NowMs);
                Node.Client.Session.Output.Clear();
                Node.Replication.DropPropagated();
            }
        }));
    }
}
