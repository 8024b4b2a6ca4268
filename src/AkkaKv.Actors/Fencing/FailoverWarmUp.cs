using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using AkkaKv.Actors.Messages;
using AkkaKv.Cluster;
using AkkaKv.DataNode.Fencing;
using AkkaKv.Definitions.Access;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Replication;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Fencing;

/// <summary>Runs the failover code on dummy objects, so that it is loaded and compiled before a real failover.</summary>
internal static class FailoverWarmUp
{
    private const string Name = "rehearsal";

    /// <summary>Warms up the failover code. Call it once, on a worker thread.</summary>
    public static void Run(NodeSettings settings)
    {
        if (settings.Roles.HasFlag(RoleSet.Sentinel))
        {
            SentinelFailoverWarmUp.Run();
        }

        if (!settings.Cluster.Enabled)
        {
            return;
        }

        FailOnSocket();
        SerialiseMessages();
        if (settings.Roles.HasFlag(RoleSet.Data))
        {
            TakeOver();
        }
    }

    /// <summary>
    /// Provokes a socket error as a warm-up. The first such error is slow, because two .NET assemblies each compile and fill their error code tables.
    /// </summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The socket is never connected, and a simulation has no warm-up.")]
    private static void FailOnSocket()
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // Expected: the warm-up shuts down an unconnected socket just to provoke this error.
        }
    }

    /// <summary>Each kind of message has generated code of its own, and a node has not used most of these before its first failover.</summary>
    private static void SerialiseMessages()
    {
        var address = new HostPort(Name, 1);
        object[] messages =
        [
            new SentinelHello(Name, Name, address, 1, address, 1, true, Name, 1, FailoverPhase.Leading, 1) { Successor = address },
            new ElectionCandidacyAnnouncement(Name, Name), new VoteRequest(Name, Name, 1, 1), new VoteReply(Name, Name, 1, Name, 1),
            new LeaseRequest(Name, Name, 1, 1, address, IsDirect: true), new LeaseGrant(Name, Name, 1, 1, Name, 1, 1), new LeaseReturned(Name, Name, 1),
            new HandoverRequest(Name, Name, 1), new UpcomingHandoverAnnouncement(Name), new MasterChanged(Name, Name, 1, 1),
            new ShardLayoutUpdate(null, [new Shard(Name, 1, new ShardNode(address), [new ShardNode(address)])]),
        ];
        foreach (var message in messages)
        {
            MessageSerializer.Read(MessageSerializer.Write(message));
        }
    }

    private static void TakeOver()
    {
        var lease = new WriteLease(Name, Name, term: 1, new HostPort(Name, 1), now: 0, epoch: 1);
        lease.Ask(now: 0);
        foreach (var sentinel in (string[])["a", "b"])
        {
            lease.OnGrant(new LeaseGrant(Name, Name, Term: 1, AskedAt: 0, sentinel, LengthMs: 100, Needed: 2) { Epoch = 1 }, now: 0);
        }

        var leadership = new QuorumLeadership(new QuorumMemberState(Name), [Name]);
        leadership.RecordLease(lease.Epoch, hasPast: false, lease.IsEstablished(now: 0));
        if (leadership.NextMark() is { } mark)
        {
            leadership.Marked(mark, mark.Encode().Length);
            QuorumEpochMarker.TryRead(StreamRecords.Encode(new() { QuorumMark = new() { Members = { Name } } }).View[2]);
        }

        leadership.UpdateCommittedOffset(long.MaxValue);

        // Warm up two code paths: the sort that finds the offset confirmed by a majority of the quorum, and the authentication of a router.
        new long[] { 2, 1, 0 }.AsSpan().Sort();
        _ = RouterChallengeResponse.Of(Name, Name);
    }
}
