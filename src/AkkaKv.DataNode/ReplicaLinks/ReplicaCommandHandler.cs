using System.Buffers.Text;
using System.Text;
using AkkaKv.DataNode.Durability;
using AkkaKv.Engine.Sessions;
using AkkaKv.Node.Identity;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Handles the commands that replicas send their master (PSYNC, SYNC, REPLCONF), and the master's REPLCONF GETACK.</summary>
internal sealed class ReplicaCommandHandler(
    ReplicationContext context, ReplicationHistory history, AttachedReplicas replicas, FollowedMaster master, ShardQuorum quorum,
    ClusterIdConnectionFilter guard,
    ReplicationRole role, PlannedFailover failover, SmallMasterHandover smallMaster)
{
    /// <summary>A former master reads at most 1,024 bytes of the reply to its PSYNC.</summary>
    private const int RefusalLengthMax = 900;

    private bool _hasAcknowledgements;

    /// <summary>Whether a replica has confirmed an offset since the last call.</summary>
    public bool TakeAcknowledgements()
    {
        var had = _hasAcknowledgements;
        _hasAcknowledgements = false;
        return had;
    }

    /// <summary>PSYNC id offset, or SYNC: the replica requests a partial or a full resynchronisation.</summary>
    public void Synchronize(ClientSession session, in RequestArguments request)
    {
        if (session.Kind == SessionKind.Replica)
        {
            return;
        }

        if ((guard.Refusal("replica", session.Address, replicas.Handshake(session).ClusterId, context.MonotonicMs)
            ?? replicas.Handshake(session).LevelRefusal(quorum.FeatureLevel)
            ?? TakeOver(session, request)) is { } refusal)
        {
            session.Reply.Error(refusal);
            return;
        }

        if (failover.IsUnderWay)
        {
            session.Reply.Error("NOMASTERLINK Can't SYNC while failing over"u8);
            return;
        }

        if (master.IsFollowing && !master.IsLinkUp)
        {
            session.Reply.Error("NOMASTERLINK Can't SYNC while not connected with my master"u8);
            return;
        }

        var isOldForm = request.Count == 1;
        var (asked, offset) = (ReplicationId.None, -2L);
        if (!isOldForm)
        {
            ReplicationId.TryParse(request[1], out asked);
            if (!TryRead(request[2], out var next))
            {
                session.Reply.Error("ERR value is not an integer or out of range"u8);
                return;
            }

            offset = next - 1;
        }

        replicas.Begin(session, asked, offset, isOldForm, isTakeover: request.Count > 3);
    }

    /// <summary>REPLCONF option value …: a handshake option, or a confirmation, which gets no reply.</summary>
    public void Configure(ClientSession session, in RequestArguments request)
    {
        if (request.Count % 2 == 0)
        {
            session.Reply.Error("ERR syntax error"u8);
            return;
        }

        for (var index = 1; index < request.Count; index += 2)
        {
            var option = request[index];
            var value = request[index + 1];
            if (Ascii.EqualsIgnoreCase(option, "ack"u8))
            {
                Acknowledge(session, value, cannotWrite: request[request.Count - 1].SequenceEqual(UpstreamLink.CannotWriteFlag));
                if (request.Count > index + 3 && Ascii.EqualsIgnoreCase(request[index + 2], "fack"u8))
                {
                    AcknowledgeFsync(session, request[index + 3]);
                }

                return;
            }

            if (Ascii.EqualsIgnoreCase(option, "getack"u8))
            {
                if (session.Kind == SessionKind.Master)
                {
                    master.Session.RequestAck();
                }

                return;
            }

            if (session.Kind == SessionKind.Master)
            {
                if (QuorumEpochMarker.TryRead(value) is { } mark)
                {
                    quorum.BeginMark(mark);
                }

                return;
            }

            if (Ascii.EqualsIgnoreCase(option, "lost-writes"u8))
            {
                ListOrAcceptLostWrites(session, value);
                return;
            }

            if (replicas.Handshake(session).Apply(option, value) is { } error)
            {
                session.Reply.Error(Encoding.UTF8.GetBytes(error));
                return;
            }
        }

        var handshake = replicas.Handshake(session);
        if (ClusterIds.Match(guard.ClusterId, handshake.ClusterId))
        {
            quorum.StampHandshake(handshake);
        }

        session.Reply.SimpleString(Encoding.ASCII.GetBytes(handshake.Answer));
    }

    /// <summary>Parses a replication offset.</summary>
    private static bool TryRead(ReadOnlySpan<byte> text, out long number) => Utf8Parser.TryParse(text, out number, out var used) && used == text.Length;

    /// <summary>PSYNC … FAILOVER: promotes this replica at its master's request. Returns why it refuses, or null. Does nothing for other requests.</summary>
    private string? TakeOver(ClientSession session, in RequestArguments request)
    {
        if (request.Count < 4 || !Ascii.EqualsIgnoreCase(request[3], "failover"u8))
        {
            return null;
        }

        context.Log.Info("Failover request received");
        var asked = ReplicationId.TryParse(request[1], out var id) ? id : ReplicationId.None;
        if (!TryRead(request[2], out var next))
        {
            return "ERR value is not an integer or out of range";
        }

        if (context.Engine.LostWrites is { BlocksHandover: true, Lines: var lost })
        {
            var reason = "This replica could not execute all commands of its master, so a failover would lose those writes. "
                + $"REPLCONF LOST-WRITES ACCEPT at the replica allows it. {string.Join(". ", lost)}";
            context.Log.Warning("The failover is refused. {0}", reason);
            var shown = Encoding.ASCII.GetString(Encoding.ASCII.GetBytes(reason));
            return shown.Length <= RefusalLengthMax ? $"ERR {shown}" : $"ERR {shown[..RefusalLengthMax]}... See REPLCONF LOST-WRITES LIST";
        }

        var refusal = TakeoverRules.Refusal(!master.IsFollowing, master.WasLinkUp, history, asked, next - 1, replicas.Handshake(session));
        if (refusal is null)
        {
            role.Promote();
            smallMaster.OnTakeover(replicas.Handshake(session).Member?.Name);
        }

        return refusal;
    }

    /// <summary>REPLCONF LOST-WRITES LIST|ACCEPT, from an operator. Both reply with the list.</summary>
    private void ListOrAcceptLostWrites(ClientSession session, ReadOnlySpan<byte> action)
    {
        var lost = context.Engine.LostWrites;
        if (Ascii.EqualsIgnoreCase(action, "accept"u8))
        {
            lost.Accept();
            context.Log.Warning("{0} has accepted {1} of this replica", session.Address, Plural.Of(lost.Lines.Count, "lost write"));
        }
        else if (!Ascii.EqualsIgnoreCase(action, "list"u8))
        {
            session.Reply.Error("ERR syntax error"u8);
            return;
        }

        session.Reply.Array(lost.Lines.Count);
        foreach (var line in lost.Lines)
        {
            session.Reply.Bulk(line);
        }
    }

    private void Acknowledge(ClientSession session, ReadOnlySpan<byte> value, bool cannotWrite)
    {
        if (session.Kind != SessionKind.Replica || !TryRead(value, out var offset))
        {
            return;
        }

        replicas.Acknowledge(session, offset, cannotWrite);
        _hasAcknowledgements = true;
    }

    private void AcknowledgeFsync(ClientSession session, ReadOnlySpan<byte> value)
    {
        if (session.Kind == SessionKind.Replica && TryRead(value, out var offset))
        {
            replicas.AcknowledgeFsync(session, offset);
        }
    }
}
