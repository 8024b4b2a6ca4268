using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Commands.Filters;

[Collection(AllocationTestCollection.Name)]
public sealed class FilterAllocationTests
{
    [Theory]
    [InlineData("BF.ADD f a", "BF.ADD f b", "BF.EXISTS f a", "BF.CARD f", "BF.INFO f", "DEL f")]
    [InlineData("BF.INSERT f CAPACITY 2 ERROR 0.1 ITEMS a b c", "BF.MADD f d e", "BF.MEXISTS f a z", "DEL f")]
    [InlineData("CF.ADD f a", "CF.ADDNX f b", "CF.EXISTS f a", "CF.COUNT f a", "CF.DEL f a", "CF.INFO f", "DEL f")]
    [InlineData("CF.RESERVE f 4 EXPANSION 2", "CF.INSERT f ITEMS a b c d e", "CF.INSERTNX f ITEMS a z", "CF.MEXISTS f a z", "CF.COMPACT f", "DEL f")]
    public void The_commands_take_no_managed_memory(params string[] lines)
    {
        using TestNode node = new();
        OutputBuffer encoded = new();
        foreach (string line in lines)
        {
            RequestWriter.Write(encoded, line.Split(' '));
        }

        byte[] bytes = encoded.ToArray();
        RequestBatch batch = new();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _));
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            for (int i = 0; i < 100 * batch.Count; i++)
            {
                node.Engine.Execute(node.Client.Session, batch[i % batch.Count], node.NowMs);
                node.Client.Session.Output.Clear();
                node.Replication.DropPropagated();
            }
        }));
    }
}
