using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Links;

namespace AkkaKv.Simulation.Sessions;

/// <summary>A simulated host's port, as a server for differential test sessions. The simulation advances only while a session waits for the server.</summary>
internal sealed class SimulatedServer(ClusterSimulation world, SimulatedHost host, int port) : ISessionTestServer
{
    private const long PatienceUs = 30_000_000;
    private const long PauseUs = 400;

    private bool _hasNews;

    public ISessionSocket Connect()
    {
        SimulatedTcpEndpoint? end = null;
        world.Fabric.Connect(ClusterSimulation.ClientHost, host.Address, port, PatienceUs, (made, _) => (end, _hasNews) = (made, true));
        Assert.True(Await(() => end is not null), $"{host} accepts no connection");
        end!.Changed += () => _hasNews = true;
        return new SimulatedSessionSocket(end);
    }

    public bool Await(Func<bool> isDone)
    {
        for (var endUs = world.Queue.NowUs + PatienceUs; !isDone();)
        {
            if (world.Queue.NowUs >= endUs)
            {
                return false;
            }

            _hasNews = false;
            RunUntilNews(Math.Min(endUs, world.Queue.NowUs + (10 * PauseUs)));
        }
        return true;
    }

    public void Pause()
    {
        for (var endUs = world.Queue.NowUs + PauseUs; world.Queue.NowUs < endUs; _hasNews = false)
        {
            RunUntilNews(endUs);
        }
    }

    private void RunUntilNews(long endUs)
    {
        while (!_hasNews && world.Queue.RunNext(endUs))
        {
        }

        // Throws any violation that a checker has found meanwhile.
        world.Run(0);
    }

    private sealed class SimulatedSessionSocket(SimulatedTcpEndpoint end) : ISessionSocket
    {
        public void Send(ReadOnlySpan<byte> bytes) => end.Write(bytes);

        public void ShutDownSending() => end.ShutDownSending();

        public byte[]? Receive()
        {
            var bytes = new byte[end.UnreadBytes];
            end.Read(bytes);
            return bytes.Length == 0 && (end.HasPeerEnded || end.IsReset) ? null : bytes;
        }

        public void Dispose() => end.Close();
    }
}
