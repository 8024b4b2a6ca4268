using System.Globalization;
using AkkaKv.Client;
using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>
/// One connection to a sentinel's RESP port. It subscribes to <c>+switch-master</c> and asks for the master as any client would, so it works with Redis
/// Sentinel too.
/// </summary>
/// <param name="socket">The socket connected to the sentinel.</param>
/// <param name="masterName">The name of the master whose address is requested from the sentinel.</param>
/// <param name="link">Receives each answer as <see cref="MasterChanged"/>, and <see cref="SentinelLost"/> at the end.</param>
internal sealed class SentinelSubscription(ConnectedSocket socket, string masterName, IMailbox link)
    : RespClientConnection(socket, new TrafficCounters(), ReplyBytesMax)
{
    private const int ReplyBytesMax = 16 * 1024;
    private const int UnansweredPollsMax = 3;

    private string _closeReason = "it closed the connection";
    private RespValue _description = RespValue.Null;
    private int _unansweredPolls;

    /// <summary>Subscribes and queries the master. With HELLO 3 events arrive as pushes, so the same connection can carry requests.</summary>
    public void Begin()
    {
        SendCommands(["HELLO", "3"], ["SUBSCRIBE", "+switch-master"]);
        Ask();
        StartReceiving();
    }

    /// <summary>
    /// Asks the sentinel for the master's epoch and then for its address. The address needs a second command because, between a promotion and the end of its
    /// failover, SENTINEL MASTER shows the old master's address with the new epoch. Safe to call from any thread.
    /// </summary>
    public void Ask() => SendCommands(["SENTINEL", "MASTER", masterName], ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", masterName]);

    /// <summary>Asks again, or closes a silent connection: after an outage, a new one works long before TCP retransmits on the old one.</summary>
    public void Poll()
    {
        if (Interlocked.Increment(ref _unansweredPolls) <= UnansweredPollsMax)
        {
            Ask();
            return;
        }

        _closeReason = "it does not answer";
        Close();
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        Volatile.Write(ref _unansweredPolls, 0);
        while (TryReadReply(out var reply))
        {
            if (reply.Kind == RespKind.Push && reply.Items.Count == 3 && reply[0].Text == "message")
            {
                Ask();
            }
            else
            {
                OnReply(reply);
            }
        }

        return !IsClosed;
    }

    /// <inheritdoc/>
    protected override void OnClosed() => link.Post(new SentinelLost(ProtocolError ?? _closeReason, WasConnected: true));

    /// <summary>
    /// Handles a sentinel's reply. The master's epoch comes from the reply to SENTINEL MASTER, and its address from the following reply to
    /// GET-MASTER-ADDR-BY-NAME.
    /// </summary>
    private void OnReply(RespValue reply)
    {
        if (reply.Items.Count > 2)
        {
            _description = reply;
        }

        if (reply.Items is not [var host, var port] || !BelongsToEpoch(host.Text, port.Text))
        {
            return;
        }

        if (long.TryParse(_description.Field("config-epoch"), NumberStyles.None, CultureInfo.InvariantCulture, out var epoch)
            && int.TryParse(port.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            link.Post(new MasterChanged(masterName, host.Text, number, epoch));
        }
    }

    /// <summary>
    /// Whether the master address from GET-MASTER-ADDR-BY-NAME belongs to the epoch from SENTINEL MASTER. The check is needed because a sentinel shows a new
    /// epoch at once, but the new address only after saving it. Normally both commands must show the same address. While the sentinel leads a failover they
    /// must differ, because SENTINEL MASTER still shows the old master.
    /// </summary>
    private bool BelongsToEpoch(string host, string port)
    {
        var isDescribed = (_description.Field("ip"), _description.Field("port")) == (host, port);
        return _description.Field("flags").Contains("failover_in_progress", StringComparison.Ordinal) ? !isDescribed : isDescribed;
    }
}
