using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Upgrade;

/// <summary>The binary layout of slot maps and shards, which several messages carry.</summary>
internal static class SlotMapLayout
{
    /// <summary>The most replicas per shard that a message may list.</summary>
    public const int ReplicasMax = 1000;

    /// <summary>
    /// Serialises a slot map; null is written as version 0. Signs serve as flags: the map's version is negated if a list of slot moves follows, and a slot
    /// range's version is negated if its previous owner handed it over.
    /// </summary>
    public static void Write(BinaryWriter writer, SlotMap? map)
    {
        writer.Write(map is { Moves.Count: > 0 } ? -map.Version : map?.Version ?? 0);
        if (map is null)
        {
            return;
        }

        writer.Write((ushort)map.Shards.Count);
        foreach (var shard in map.Shards)
        {
            var spans = map.SpansOf(shard);
            writer.Write(shard);
            writer.Write((ushort)spans.Count);
            foreach (var (range, since, isHandedOver) in spans)
            {
                Write(writer, range);
                writer.Write(isHandedOver ? -since : since);
            }
        }

        if (map.Moves.Count == 0)
        {
            return;
        }

        writer.Write((ushort)map.Moves.Count);
        foreach (var move in map.Moves)
        {
            Write(writer, move);
        }
    }

    /// <summary>Reads a slot map written by <see cref="Write(BinaryWriter, SlotMap?)"/>.</summary>
    public static SlotMap? Read(BinaryReader reader)
    {
        var version = reader.ReadInt64();
        if (version == 0)
        {
            return null;
        }

        var hasMoves = version < 0;
        var shards = new List<(string, IReadOnlyList<SlotSpan>)>();
        for (var left = reader.ReadUInt16(); left > 0; left--)
        {
            var name = reader.ReadString();
            var spans = new List<SlotSpan>();
            for (var count = reader.ReadUInt16(); count > 0; count--)
            {
                var range = ReadRange(reader);
                var since = reader.ReadInt64();
                spans.Add(new SlotSpan(range, Math.Abs(since), since < 0));
            }

            shards.Add((name, spans));
        }

        var moves = new List<SlotMove>();
        for (var left = hasMoves ? reader.ReadUInt16() : 0; left > 0; left--)
        {
            moves.Add(ReadMove(reader));
        }

        try
        {
            return SlotMap.Of(Math.Abs(version), shards, moves);
        }
        catch (FormatException problem)
        {
            throw new InvalidDataException(problem.Message, problem);
        }
    }

    /// <summary>Serialises a change to the slot map.</summary>
    public static void Write(BinaryWriter writer, SlotMapChangeRequest change)
    {
        writer.Write(change.Version);
        writer.Write((byte)change.Kind);
        Write(writer, change.Move);
    }

    /// <summary>Reads a slot map change written by <see cref="Write(BinaryWriter, SlotMapChangeRequest)"/>.</summary>
    public static SlotMapChangeRequest ReadChange(BinaryReader reader)
    {
        var (version, kind) = (reader.ReadInt64(), (SlotChangeKind)reader.ReadByte());
        if (!Enum.IsDefined(kind))
        {
            throw new InvalidDataException($"There is no change {(int)kind} of a slot map.");
        }

        return new SlotMapChangeRequest(version, kind, ReadMove(reader));
    }

    /// <summary>Serialises a shard's description.</summary>
    public static void Write(BinaryWriter writer, Shard shard)
    {
        writer.Write(shard.Name);
        writer.Write(shard.Epoch);
        Write(writer, shard.Master);
        writer.Write((ushort)shard.Replicas.Count);
        foreach (var replica in shard.Replicas)
        {
            Write(writer, replica);
        }
    }

    /// <summary>Reads a shard's description written by <see cref="Write(BinaryWriter, Shard)"/>.</summary>
    public static Shard ReadShard(BinaryReader reader)
    {
        var (name, epoch, master) = (reader.ReadString(), reader.ReadInt64(), ReadNode(reader));
        var count = reader.ReadUInt16();
        if (count > ReplicasMax)
        {
            throw new InvalidDataException($"A shard is said to have {count} replicas; at most {ReplicasMax} are allowed.");
        }

        var replicas = new ShardNode[count];
        for (var i = 0; i < count; i++)
        {
            replicas[i] = ReadNode(reader);
        }

        return new Shard(name, epoch, master, replicas);
    }

    private static void Write(BinaryWriter writer, SlotMove move)
    {
        writer.Write(move.Id);
        writer.Write(move.From);
        writer.Write(move.To);
        writer.Write((ushort)move.Slots.Count);
        foreach (var range in move.Slots)
        {
            Write(writer, range);
        }
    }

    private static SlotMove ReadMove(BinaryReader reader)
    {
        var (id, from, to) = (reader.ReadString(), reader.ReadString(), reader.ReadString());
        var slots = new SlotRange[reader.ReadUInt16()];
        for (var i = 0; i < slots.Length; i++)
        {
            slots[i] = ReadRange(reader);
        }

        return new SlotMove(id, from, to, slots);
    }

    private static void Write(BinaryWriter writer, SlotRange range)
    {
        writer.Write((ushort)range.First);
        writer.Write((ushort)range.Last);
    }

    private static SlotRange ReadRange(BinaryReader reader) => new(reader.ReadUInt16(), reader.ReadUInt16());

    private static void Write(BinaryWriter writer, ShardNode node)
    {
        writer.Write(node.Host);
        writer.Write(node.Port);
        writer.Write(node.IsDown);
    }

    private static ShardNode ReadNode(BinaryReader reader) => new(new HostPort(reader.ReadString(), reader.ReadInt32()), reader.ReadBoolean());
}
