namespace AkkaKv.Tests.Replication;

/// <summary>A group of test data nodes that share one simulated clock.</summary>
internal sealed class TestCluster(params TestNode[] nodes)
{
    private const int PieceMax = 1 << 20;

    public long Now { get; private set; }

    /// <summary>Runs the test nodes until all are idle, without advancing the simulated clock.</summary>
    public void Settle(int pieceMax = PieceMax)
    {
        for (var isBusy = true; isBusy;)
        {
            isBusy = false;
            foreach (var node in nodes)
            {
                isBusy |= node.Pump(Now, pieceMax);
            }
        }
    }

    /// <summary>Lets time pass in steps of ten milliseconds.</summary>
    public void Pass(long milliseconds, int pieceMax = PieceMax)
    {
        for (var end = Now + milliseconds; Now < end; Now += 10)
        {
            Settle(pieceMax);
        }

        Settle(pieceMax);
    }
}
