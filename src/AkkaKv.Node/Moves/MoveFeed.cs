using System.Globalization;
using System.Text;
using AkkaKv.Commands;
using AkkaKv.Commands.Cluster;
using AkkaKv.Commands.Search;
using AkkaKv.Network;
using AkkaKv.Node.DataNode;
using AkkaKv.Persistence.Files;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Node.Moves;

/// <summary>What the new master of moving slots is sent over one connection: what all shards have in common, the keys as they are at one moment, then every write. Used on the keyspace's turn.</summary>
internal sealed class MoveFeed(MoveHost host, SlotMove move, MoveLink link)
{
    /// <summary>How many commands the other side may have before it, while keys are copied and while it is to become level.</summary>
    private const long UnansweredMax = 100_000;
    private const long UnansweredMaxAtEnd = 500;

    private const long UnsentBytesMax = 1024 * 1024;

    private const long StreamBytesFloor = 64L * 1024 * 1024;
    private const long StreamBytesCeiling = 2L * 1024 * 1024 * 1024;

    private string? _probeKey;
    private long _answered;
    private SlotDump? _dump;
    private SlotStream? _stream;
    private long _sentCommands;
    private long _streamed;
    private long _streamedBytes;
    private long _dumped;
    private bool _hasSentIndexes;

    /// <summary>Commands up to the last one of the copy. Each of these may bring hundreds of keys or elements.</summary>
    private long _sentWithCopy;

    /// <summary>Commands that the new master had not answered at the last <see cref="TakeReplies"/>.</summary>
    public long Unanswered => _sentCommands - _answered;

    /// <summary>Commands that the target has yet to execute, sent or not.</summary>
    public long Backlog => Unanswered + _stream!.CommandCount - _streamed;

    /// <summary>The reply to the last <see cref="Ask"/>, as RESP, once nothing is <see cref="Unanswered"/>.</summary>
    public string Answer => link.Replies.Kept;

    /// <summary>What waits to be sent.</summary>
    public long UnsentBytes => (_stream?.Output.Length ?? 0) + link.UnsentBytes;

    /// <summary>Keys that were copied so far.</summary>
    public long KeyCount { get; private set; }

    /// <summary>Whether there is a write that was not sent.</summary>
    public bool HasWrites => _stream is { Output.IsEmpty: false };

    /// <summary>Whether more was written to the slots than can be kept while they are copied.</summary>
    /// <remarks>Writes that wait in the connection count, too. They are behind the copy there, which does not count, because one value may exceed the bound.</remarks>
    public bool IsOverrun => _stream!.Output.Length + Math.Min(link.UnsentBytes, _streamedBytes) > StreamBytesMax(host.Engine.Settings.MaxMemory, host.Engine.Server.Facts.SystemMemory);

    /// <summary>Whether the new master can take more keys now.</summary>
    public bool HasRoom => link.UnsentBytes < UnsentBytesMax && Unanswered < UnansweredMax;

    /// <summary>Whether the new master has nearly everything, so that it can have the rest within a moment.</summary>
    public bool IsNearlyLevel => _answered >= _sentWithCopy && Unanswered <= UnansweredMaxAtEnd && !HasWrites && link.UnsentBytes < UnsentBytesMax;

    /// <summary>How much may be written to the slots while their keys are copied. It is kept in memory until then, outside of what <c>maxmemory</c> counts.</summary>
    /// <param name="maxMemory">The setting; 0: no limit.</param>
    /// <param name="systemMemory">The memory of the machine, or of the container.</param>
    public static long StreamBytesMax(long maxMemory, long systemMemory) =>
        Math.Clamp((maxMemory > 0 ? Math.Min(maxMemory, systemMemory) : systemMemory) / 4, StreamBytesFloor, StreamBytesCeiling);

    /// <summary>Whether this connection and copy are still good for something; the reason if not.</summary>
    public bool IsUsable(out string reason)
    {
        reason = link.IsClosed ? "the connection to the target has ended" : _stream is { IsBroken: true } ? "a database was flushed or swapped meanwhile" : "";
        return reason.Length == 0;
    }

    /// <summary>Counts the replies that have come. Returns the first error among the new ones; null: there was none.</summary>
    public string? TakeReplies()
    {
        (_answered, var error) = link.Replies.Take();
        return error;
    }

    /// <summary>Sends a request whose reply is wanted as <see cref="Answer"/>.</summary>
    public void Ask(params ReadOnlySpan<string> request)
    {
        link.Replies.Keep(_sentCommands + 1);
        Send(request);
    }

    /// <summary>
    /// Sends a write that changes nothing. Only a master that serves accepts it, and with a quorum it answers when a majority has all that came before. IMPORTSLOTS alone proves neither, and is all
    /// that the target gets of slots without keys.
    /// </summary>
    public void SendProbe() => Send("DEL", _probeKey ??= FindProbeKey());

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
        SendWhatIsCommon(replacesFunctions: false);
        SendIndexes();
        host.Engine.Propagation.ForgetSelectedDatabase();
        _stream = new SlotStream(host.Engine, move);
        var isMoving = new bool[KeySlot.Count];
        foreach (var (first, last) in move.Slots)
            isMoving.AsSpan(first, last - first + 1).Fill(true);

        // In import-mode the server that is being copied may still extend the life of a key that has expired here.
        var expiredAtMs = host.Engine.Settings.ImportMode ? long.MinValue : host.NowMs;
        _dump = new SlotDump(snapshot, key => isMoving[KeySlot.Of(key)], expiredAtMs, host.Machine.Clock, host.Machine.Workers)
        {
            GathersStrings = gathersStrings,
            CountsUses = host.Engine.Settings.MaxMemoryPolicy.CountsUses,
        };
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
        _streamedBytes += stream.Output.Length;
        link.Send(stream.Output);
        return true;
    }

    /// <summary>Sends all that the target lacks, when nothing is written to the slots any more.</summary>
    public void SendRest()
    {
        SendWrites(everything: true);
        if (_stream!.TakeFunctionChange())
            SendWhatIsCommon(replacesFunctions: true);
        SendIndexes();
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
    private void SendWhatIsCommon(bool replacesFunctions)
    {
        var engine = host.Engine;
        var output = new OutputBuffer();
        foreach (var script in engine.Definitions.GetSharedScripts())
            Write("SCRIPT"u8.ToArray(), "LOAD"u8.ToArray(), script);
        if (engine.Cluster!.View.Map is { } map && !map.HasSlots(map.IndexOf(move.To)))
        {
            if (replacesFunctions)
                Write("FUNCTION"u8.ToArray(), "FLUSH"u8.ToArray());
            foreach (var library in engine.Definitions.GetFunctionLibraries())
                Write("FUNCTION"u8.ToArray(), "LOAD"u8.ToArray(), "REPLACE"u8.ToArray(), library);
            foreach (var request in engine.Definitions.GetShardSettings())
                Write(request);
        }

        link.Send(output);

        void Write(params byte[][] request)
        {
            RequestWriter.Write(output, new OwnedArguments(request).View);
            _sentCommands++;
        }
    }

    /// <summary>
    /// The target takes the definitions of search indexes if it has no slots, and has dropped its own by then. They are sent in any case, because an earlier release has to refuse keys that it
    /// would not index.
    /// </summary>
    private void SendIndexes()
    {
        var indexes = IndexSet.Of(host.Engine.Indexes.GetDefinitionRequests());
        if (indexes.Count == 0 && !_hasSentIndexes)
            return;
        var output = new OutputBuffer();
        RequestWriter.Write(output, indexes.ToCommand(keepsOthers: false).View);
        _sentCommands++;
        _hasSentIndexes = true;
        link.Send(output);
    }

    /// <summary>A key of the moving slots that does not exist: its name has the move's random id.</summary>
    private string FindProbeKey()
    {
        Span<byte> tag = stackalloc byte[16];
        for (var number = 0; ; number++)
        {
            number.TryFormat(tag, out var length, provider: CultureInfo.InvariantCulture);
            if (move.Has(KeySlot.Of(tag[..length])))
                return $"{{{Encoding.ASCII.GetString(tag[..length])}}}{move.Id}";
        }
    }

    private void EndDump()
    {
        if (_dump is { } dump)
            host.Keyspace.Post(new Clear(dump, host));
        _dump = null;
    }

    /// <summary>Frees a snapshot that is no longer needed, a little in each turn.</summary>
    private sealed record Clear(SlotDump Dump, MoveHost Host) : IKeyspaceWork, IThreadPoolWorkItem
    {
        public void Execute(KeyspaceTurn turn)
        {
            if (!Dump.Clear())
                Host.Machine.Workers.Run(this);
        }

        void IThreadPoolWorkItem.Execute() => Host.Keyspace.Post(this);
    }
}
