using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

public sealed class BulkPipelineFairnessTests
{
    [Fact]
    public async Task Other_clients_are_served_while_one_sends_a_huge_pipeline()
    {
        const int Requests = 300_000;
        using DataNode node = await DataNode.StartAsync();
        using RespConnection bulk = await node.ConnectAsync();
        using RespConnection other = await node.ConnectAsync();
        byte[] request = Encoding.ASCII.GetBytes("*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n");
        byte[] all = new byte[request.Length * Requests];
        for (int i = 0; i < Requests; i++)
        {
            request.CopyTo(all, i * request.Length);
        }

        Task sending = bulk.SendRawAsync(all);
        Task<bool> answers = Task.Run(async () =>
        {
            for (int i = 1; i <= Requests; i++)
            {
                if ((await bulk.ReceiveAsync()).Integer != i)
                {
                    return false;
                }
            }

            return true;
        });

        var seen = new HashSet<string>();
        while (!answers.IsCompleted)
        {
            seen.Add((await other.CallAsync("GET", "n")).Text);
        }

        await sending;
        Assert.True(await answers, "The replies are those of the requests, in their order.");
        Assert.InRange(seen.Count, 10, int.MaxValue);
    }
}
