using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.Sessions;

/// <summary>The memory usage of a connection.</summary>
internal static class ClientMemoryUsage
{
    /// <summary>Bytes used by the session, its buffers and the state that the server keeps for it.</summary>
    public static long Of(ClientSession session)
    {
        ConnectionBufferSizes buffers = session.Host.Buffers;
        return SessionMemoryEstimator.SessionBytes + buffers.Received + buffers.ReceiveFree + buffers.Unsent + session.Output.Capacity
            + SessionMemoryEstimator.OfState(session);
    }
}
