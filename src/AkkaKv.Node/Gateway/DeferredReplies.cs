using AkkaKv.Node.DataNode;

namespace AkkaKv.Node.Gateway;

/// <summary>
/// The connections whose replies have passed all checks, stand in their send queues, and leave at the end of the <see cref="RequestRound"/>. They also leave before any other output of a client and
/// before the engine closes a connection, so the order on the wire is that of execution. Used by the keyspace.
/// </summary>
internal sealed class DeferredReplies
{
    /// <summary>Longer output leaves at once, while it is in the caches.</summary>
    public const int BytesMax = 16 * 1024;

    private readonly Queue<(ClientConnection Connection, bool NeedsLease)> _unsent = new();
    private readonly Queue<ClientConnection> _sent = new();

    /// <summary>Whether the running batch may leave its replies here.</summary>
    public bool AreTaken { get; set; }

    /// <summary>The connection receives nothing until its replies have left: the end of its input would close it.</summary>
    public void Add(ClientConnection connection, bool needsLease) => _unsent.Enqueue((connection, needsLease));

    /// <summary>Sends all. Safe inside a command.</summary>
    public void Send()
    {
        while (_unsent.TryDequeue(out var next))
        {
            try
            {
                next.Connection.SendDeferred(next.NeedsLease);
            }
            catch
            {
                next.Connection.Close();
                throw;
            }

            _sent.Enqueue(next.Connection);
        }
    }

    /// <summary>Sends all, lets their connections receive again, and takes no more.</summary>
    public void End()
    {
        AreTaken = false;
        Send();
        while (_sent.TryDequeue(out var connection))
        {
            try
            {
                connection.FinishBatch();
            }
            catch
            {
                connection.Close();
                throw;
            }
        }
    }

    /// <summary>As <see cref="End()"/>, but a defect at one connection leaves no other waiting.</summary>
    public void End(ITurns turns)
    {
        do
        {
            try
            {
                End();
            }
            catch (Exception e)
            {
                turns.ReportDefect(e, this);
            }
        }
        while (_unsent.Count + _sent.Count > 0);
    }
}
