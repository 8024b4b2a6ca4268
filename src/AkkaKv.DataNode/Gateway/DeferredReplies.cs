using AkkaKv.Network.Channels;

namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// Holds the connections whose replies are ready but wait until every request batch of the current <see cref="RequestBatchGroup"/> has run. To keep execution
/// order, these replies are sent before any other client output and before the engine closes a connection. Used by the keyspace actor.
/// </summary>
internal sealed class DeferredReplies
{
    /// <summary>The maximum size in bytes of a connection's deferred replies. Larger output is sent at once, while it is still in the CPU caches.</summary>
    public const int BytesMax = 16 * 1024;

    private readonly Queue<(ReplyingConnection Connection, bool NeedsLease)> _unsent = new();
    private readonly Queue<(ReplyingConnection Connection, bool NeedsLease)> _sent = new();

    /// <summary>Whether replies may be deferred until the current group of request batches has been executed.</summary>
    public bool IsEnabled { get; set; }

    /// <summary>
    /// Defers a connection's replies. The connection stops reading from its socket until the replies are sent, because reaching the end of its input would
    /// close it.
    /// </summary>
    public void Add(ReplyingConnection connection, bool needsLease) => _unsent.Enqueue((connection, needsLease));

    /// <summary>Sends all deferred replies. It is safe to call this while a command is executing.</summary>
    public void Send()
    {
        using var batch = _unsent.Count > 1 ? ChannelSendBatch.Begin(keepsOrder: true) : null;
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

            _sent.Enqueue(next);
        }
    }

    /// <summary>Sends all deferred replies, lets their connections receive again, and stops deferring.</summary>
    public void End()
    {
        IsEnabled = false;
        Send();
        while (_sent.TryDequeue(out var sent))
        {
            try
            {
                sent.Connection.FinishBatch();
            }
            catch
            {
                sent.Connection.Close();
                throw;
            }
        }
    }

    /// <summary>Sends all deferred replies like <see cref="End()"/>, but an exception on one connection does not leave the other connections waiting.</summary>
    public void End(IKeyspaceWorkRunner turns)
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
