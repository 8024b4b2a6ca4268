using Akka.Actor;
using Akka.Serialization;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Upgrade;

/// <summary>
/// Serialises the slot map's <see cref="ConsensusMessage{T}"/>s in binary: fields in declaration order, integers little-endian, strings as UTF-8 with a 7-bit
/// encoded length. Akka's manifest string selects one of a fixed set of layouts, and is never resolved as a type name.
/// </summary>
public sealed class SlotMessageSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string OpenedManifest = "slot-ballot-opened/1";
    private const string JoinedManifest = "slot-ballot-joined/1";
    private const string ProposedManifest = "slot-map-proposed/1";
    private const string AcceptedManifest = "slot-map-accepted/1";
    private const string AcceptedWithNextManifest = "slot-map-accepted/2";
    private const string RefusedManifest = "slot-ballot-refused/1";
    private const string ChosenManifest = "slot-map-chosen/1";

    /// <inheritdoc/>
    public override int Identifier => 7004;

    /// <inheritdoc/>
    public override string Manifest(object o) => o switch
    {
        BallotOpened<SlotMap> => OpenedManifest,
        BallotPromised<SlotMap> => JoinedManifest,
        ValueProposed<SlotMap> => ProposedManifest,
        ValueAccepted<SlotMap> { PromisesNext: true } => AcceptedWithNextManifest,
        ValueAccepted<SlotMap> => AcceptedManifest,
        BallotRefused<SlotMap> => RefusedManifest,
        ValueChosen<SlotMap> => ChosenManifest,
        _ => throw new ArgumentException($"{o.GetType()} is not a message about slots.", nameof(o)),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        if (obj is not ConsensusMessage<SlotMap> message)
        {
            throw new ArgumentException($"{obj.GetType()} is not a message about slots.", nameof(obj));
        }

        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(message.SenderId);
        switch (message)
        {
            case BallotOpened<SlotMap> m:
                Write(writer, m.Ballot);
                break;
            case BallotPromised<SlotMap> m:
                Write(writer, m.Ballot);
                Write(writer, m.AcceptedIn);
                SlotMapLayout.Write(writer, m.Accepted);
                break;
            case ValueProposed<SlotMap> m:
                Write(writer, m.Ballot);
                SlotMapLayout.Write(writer, m.Value);
                break;
            case ValueAccepted<SlotMap> m:
                Write(writer, m.Ballot);
                break;
            case BallotRefused<SlotMap> m:
                Write(writer, m.Ballot);
                Write(writer, m.Promised);
                break;
            case ValueChosen<SlotMap> m:
                Write(writer, m.Ballot);
                SlotMapLayout.Write(writer, m.Value);
                break;
        }

        writer.Flush();
        return stream.ToArray();
    }

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes, writable: false));
        return manifest switch
        {
            OpenedManifest => new BallotOpened<SlotMap>(reader.ReadString(), ReadBallot(reader)),
            JoinedManifest => new BallotPromised<SlotMap>(reader.ReadString(), ReadBallot(reader), ReadBallot(reader), SlotMapLayout.Read(reader)),
            ProposedManifest => new ValueProposed<SlotMap>(reader.ReadString(), ReadBallot(reader), ReadMap(reader)),
            AcceptedManifest => new ValueAccepted<SlotMap>(reader.ReadString(), ReadBallot(reader)),
            AcceptedWithNextManifest => new ValueAccepted<SlotMap>(reader.ReadString(), ReadBallot(reader)) { PromisesNext = true },
            RefusedManifest => new BallotRefused<SlotMap>(reader.ReadString(), ReadBallot(reader), ReadBallot(reader)),
            ChosenManifest => new ValueChosen<SlotMap>(reader.ReadString(), ReadBallot(reader), ReadMap(reader)),
            _ => throw new ArgumentException($"Unknown message about slots '{manifest}'.", nameof(manifest)),
        };
    }

    private static void Write(BinaryWriter writer, Ballot ballot)
    {
        writer.Write(ballot.Number);
        writer.Write(ballot.Proposer);
    }

    private static Ballot ReadBallot(BinaryReader reader) => new(reader.ReadInt64(), reader.ReadString());

    private static SlotMap ReadMap(BinaryReader reader) =>
        SlotMapLayout.Read(reader) ?? throw new InvalidDataException("A message about a slot map has none.");
}
