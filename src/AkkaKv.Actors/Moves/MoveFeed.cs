using Akka.Actor;
using AkkaKv.Actors.DataNode;
using AkkaKv.Commands;
using AkkaKv.Commands.Cluster;
using AkkaKv.Network;
using AkkaKv.Persistence.Files;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Moves;

/// <summary>What the new master of moving slots is sent over one connection: what all shards have in common, the keys as they are at one moment, then every write. Used on the keyspace's turn.</summary>
internal sealed class MoveFeed(MoveHost host, SlotMove move, MoveLink link)
{
    /// <summary>How many commands the other side may have before it, while keys are copied and while it is to become level.</summary>
    private const long UnansweredMax = 100_000;
    private const long UnansweredMaxAtEnd = 500;

    private const long UnsentBytesMax = 1024 * 1024;

    /// <summary>So much may be written to the slots while their keys are copied. It is kept until then.</summary>
    private const long StreamBytesMax = 2L * 1024 * 1024 * 1024;

    private SlotDump? _dump;
    private SlotStream? _stream;
    private long _sentCommands;
    private long _streamed;
    private long _dumped;

    /// <summary>Commands up to the last one of the copy. Each of these may bring hundreds of keys or elements.</summary>
    private long _sentWithCopy;

    /// <summary>Commands that the new master has not answered.</summary>
    public long Unanswered => _sentCommands - link.ReplyCount;

    /// <summary>What waits to be sent.</summary>
    public long UnsentBytes => (_stream?.Output.Length ?? 0) + link.UnsentBytes;

    /// <summary>Keys that were copied so far.</summary>
    public long KeyCount { get; private set; }

    /// <summary>Whether there is a write that was not sent.</summary>
    public bool HasWrites => _stream is { Output.IsEmpty: false };

    /// <summary>Whether more was written to the slots than can be kept while they are copied.</summary>
    public bool IsOverrun => _stream!.Output.Length > StreamBytesMax;

    /// <summary>Whether the new master can take more keys now.</summary>
    public bool HasRoom => link.UnsentBytes < UnsentBytesMax && Unanswered < UnansweredMax;

    /// <summary>Whether the new master has nearly everything, so that it can have the rest within a moment.</summary>
    public bool IsNearlyLevel => link.ReplyCount >= _sentWithCopy && Unanswered <= UnansweredMaxAtEnd && !HasWrites && link.UnsentBytes < UnsentBytesMax;

    /// <summary>Whether this connection and copy are still good for something; the reason if not.</summary>
    public bool IsUsable(out string reason)
    {
        reason = link.IsClosed ? "the connection to the new master has ended" : _stream is { IsBroken: true } ? "all keys were removed meanwhile" : "";
        return reason.Length == 0;
    }

    /// <summary>The first error of the new master since the last time it was taken; null: there was none.</summary>
    public string? TakeError() => link.TakeError();

    /// <summary>Sends a request.</summary>
    public void Send(params ReadOnlySpan<string> request)
    {
        var output = new OutputBuffer();
        RequestWriter.Write(output, request);
        _sentCommands++;
        link.Send(output);
    }

    /// <summary>From now on the keys as they are now can be copied, and writes are kept. False: there are too many snapshots already.</summary>
    public bool TryBeginCopy(bool gathersStrings)
    {
        if (host.Engine.Store.TryBeginSnapshot(inParts: true) is not { } snapshot)
            return false;
        SendWhatIsCommon();
        host.Engine.Propagation.ForgetSelectedDatabase();
        _stream = new SlotStream(host.Engine, move);
        var isMoving = new bool[KeySlot.Count];
        foreach (var (first, last) in move.Slots)
            isMoving.AsSpan(first, last - first + 1).Fill(true);
        _dump = new SlotDump(snapshot, key => isMoving[KeySlot.Of(key)], host.NowMs) { GathersStrings = gathersStrings, CountsUses = host.Engine.Settings.MaxMemoryPolicy.CountsUses };
        return true;
    }

    /// <summary>Sends some more keys; true when all have been sent.</summary>
    public bool CopySome()
    {
        var dump = _dump!;
        var piece = dump.WritePiece();
        _sentCommands += dump.CommandCount - _dumped;
        (_dumped, _sentWithCopy) = (dump.CommandCount, _sentCommands);
        KeyCount = dump.KeyCount;
        link.Send(piece);
        if (!dump.IsComplete)
            return false;
        EndDump();
        return true;
    }

    /// <summary>Sends what was written meanwhile; false if there was nothing, or the new master has enough to do and not everything has to go now.</summary>
    public bool SendWrites(bool everything = false)
    {
        if (!HasWrites || (Unanswered >= UnansweredMax && !everything))
            return false;
        var stream = _stream!;
        _sentCommands += stream.CommandCount - _streamed;
        _streamed = stream.CommandCount;
        link.Send(stream.Output);
        return true;
    }

    /// <summary>Takes a piece of what is propagated here.</summary>
    public void Append(ReadOnlySpan<byte> bytes) => _stream?.Append(bytes);

    /// <summary>What was propagated is whole.</summary>
    public void EndOfCommand() => _stream?.EndOfCommand();

    /// <summary>Ends the connection and the copy.</summary>
    public void Close()
    {
        link.Close();
        _stream = null;
        _dump?.Abandon();
        EndDump();
    }

    /// <summary>All shards have the same scripts, functions, users and settings; one that is new has none yet.</summary>
    private void SendWhatIsCommon()
    {
        var engine = host.Engine;
        var output = new OutputBuffer();
        foreach (var script in engine.GetSharedScripts())
            Write("SCRIPT"u8.ToArray(), "LOAD"u8.ToArray(), script);
        if (engine.Cluster!.View.Map is { } map && !map.HasSlots(map.IndexOf(move.To)))
        {
            foreach (var library in engine.GetFunctionLibraries())
                Write("FUNCTION"u8.ToArray(), "LOAD"u8.ToArray(), "REPLACE"u8.ToArray(), library);
            foreach (var request in engine.GetShardSettings())
                Write(request);
        }

        link.Send(output);

        void Write(params byte[][] request)
        {
            RequestWriter.Write(output, new OwnedArguments(request).View);
            _sentCommands++;
        }
    }

    private void EndDump()
    {
        if (_dump is { } dump)
            host.Keyspace.Tell(new Clear(dump, host.Keyspace), ActorRefs.NoSender);
        _dump = null;
    }

    /// <summary>What is left to do for a snapshot that is not needed any more, a little at a time.</summary>
    private sealed record Clear(SlotDump Dump, IActorRef Keyspace) : IKeyspaceWork
    {
        public void Execute(KeyspaceTurn turn)
        {
            if (!Dump.Clear())
                ThreadPool.UnsafeQueueUserWorkItem(static work => work.Keyspace.Tell(work, ActorRefs.NoSender), this, preferLocal: false);
        }
    }
}
