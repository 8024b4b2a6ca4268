using System.Buffers.Text;
using System.Text;
using AkkaKv.Actors.Identity;
using AkkaKv.Commands.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Slots;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary>What replicas say to their master: PSYNC, SYNC and REPLCONF; and the master's one question, REPLCONF GETACK.</summary>
internal sealed class ReplicaRequests(AttachedReplicas replicas, FollowedMaster master, ShardQuorum quorum, ClusterGuard guard)
{
    private bool _hasAcknowledgements;

    /// <summary>Whether a replica has confirmed something since this was asked last.</summary>
    public bool TakeAcknowledgements()
    {
        var had = _hasAcknowledgements;
        _hasAcknowledgements = false;
        return had;
    }

    /// <summary>PSYNC id offset, or SYNC: the replica wants to continue, or everything.</summary>
    public void Synchronize(ClientSession session, in Arguments request)
    {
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

    /// <summary>REPLCONF option value …: an introduction, or a confirmation, which gets no reply.</summary>
    public void Configure(ClientSession session, in Arguments request)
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
                Acknowledge(session, value);
                if (request.Count > index + 3 && Ascii.EqualsIgnoreCase(request[index + 2], "fack"u8))
                    AcknowledgeFsync(session, request[index + 3]);
                return;
            }

            if (Ascii.EqualsIgnoreCase(option, "getack"u8))
            {
                if (session.Kind == SessionKind.Master)
                    master.RequestAck();
                return;
            }

            if (session.Kind == SessionKind.Master)
            {
                if (QuorumMark.TryRead(value) is { } mark)
                    quorum.Passing(mark);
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
            quorum.Heard(handshake);
        session.Reply.SimpleString(Encoding.ASCII.GetBytes(handshake.Answer));
    }

    /// <summary>An offset as replicas and masters write it.</summary>
    public static bool TryRead(ReadOnlySpan<byte> text, out long number) => Utf8Parser.TryParse(text, out number, out var used) && used == text.Length;

    private void Acknowledge(ClientSession session, ReadOnlySpan<byte> value)
    {
        if (session.Kind != SessionKind.Replica || !TryRead(value, out var offset))
            return;
        replicas.Acknowledge(session, offset);
        _hasAcknowledgements = true;
    }

    private void AcknowledgeFsync(ClientSession session, ReadOnlySpan<byte> value)
    {
        if (session.Kind == SessionKind.Replica && TryRead(value, out var offset))
            replicas.AcknowledgeFsync(session, offset);
    }
}
