using AkkaKv.DataNode;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Node;

public sealed class ReservedWorkQueueTests
{
    [Theory]
    [InlineData(50, 1_000_000, true)]
    [InlineData(50, 1_000_000, false)]
    [InlineData(2_000, 20_000, true)]
    [InlineData(3, 150_000_000, true)]
    [InlineData(3, 150_000_000, false)]
    public void Work_gets_about_a_third_of_a_saturated_keyspace(int clients, long commandNanoseconds, bool lengthensSlices)
    {
        using var node = new TestNode();
        var (clock, mailbox) = (new SteppingClock(0), new QueueMailbox());
        var turn = new KeyspaceWorkContext(node.Engine, new ReplyDurabilityGate(clock, quorum: null), fence: null, MachineServices.Real);
        var queue = new ReservedWorkQueue(mailbox, clock);
        long worked = 0;
        Enumerable.Repeat("request", clients).ToList().ForEach(mailbox.Post);
        queue.Post("slice");

        for (int i = 0; i < 10 * clients; i++)
        {
            object message = mailbox.Messages.Dequeue();
            if (message != queue)
            {
                clock.Nanoseconds += commandNanoseconds;
                mailbox.Post(message);
            }

            queue.Run(turn, RunSlice, isOwnMessage: message == queue);
        }

        Assert.InRange((double)worked / clock.Nanoseconds, 0.3, 0.4);
        Assert.Equal(clients + 1, mailbox.Messages.Count);

        bool RunSlice(object work)
        {
            long slice = Math.Max(lengthensSlices ? turn.EarnedNanoseconds : 0, BackgroundShare.SliceNanoseconds);
            clock.Nanoseconds += slice;
            worked += slice;
            queue.Post(work);
            return true;
        }
    }

    private sealed class QueueMailbox : IMailbox
    {
        public Queue<object> Messages { get; } = new();

        public void Post(object message) => Messages.Enqueue(message);
    }
}
