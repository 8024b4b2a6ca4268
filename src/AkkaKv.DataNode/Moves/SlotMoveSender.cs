using System.Globalization;
using System.Text;
using AkkaKv.Commands;
using AkkaKv.Commands.Search;
using AkkaKv.Engine.Cluster;
using AkkaKv.Persistence.Files;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.Moves;

/// <summary>
/// Sends a slot move's data to the target shard over one connection: first the scripts, functions, users, settings and search indexes, then a snapshot of the
/// keys, then every later write. Used only inside the keyspace actor.
/// </summary>
internal sealed class SlotMoveSender(SlotMoveServices host, SlotMove move, MoveLink link)
{
    /// <summary>
    /// Limits on the number of commands that a slot move's target has not answered yet. The first applies while keys are copied; the second decides when the
    /// target counts as caught up.
    /// </summary>
    private const long UnansweredMax = 100_000;
    private const long UnansweredMaxAtEnd = 500;

    private const long UnsentBytesMax = 1024 * 1024;

    private const long StreamBytesFloor = 64L * 1024 * 1024;
    private const long StreamBytesCeiling = 2L * 1024 * 1024 * 1024;

    private readonly MoveLinkDelay _delay = new();
    private string? _probeKey;
    private long _answered;
    private SnapshotCommandDump? _dump;
    private SlotMoveStream? _stream;
    private long _sentCommands;
    private long _streamed;
    private long _streamedBytes;
    private long _dumped;
    private bool _hasSentIndexes;

    /// <summary>
    /// The number of commands sent to the slot move's target up to the end of the initial copy of the keys. Each command of that copy may carry hundreds of
    /// keys or elements.
    /// </summary>
    private long _sentWithCopy;

    /// <summary>The number of commands that the slot move's target had not answered as of the last <see cref="TakeReplies"/>.</summary>
    public long Unanswered => _sentCommands - _answered;

    /// <summary>The number of commands that the slot move's target has yet to execute, including those not sent to it yet.</summary>
    public long Backlog => Unanswered + _stream!.CommandCount - _streamed;

    /// <summary>The reply of the slot move's target to the last <see cref="Ask"/>, as RESP; valid once <see cref="Unanswered"/> is 0.</summary>
    public string Answer => link.Replies.Kept;

    /// <summary>The bytes that wait to be sent to the slot move's target.</summary>
    public long UnsentBytes => (_stream?.Output.Length ?? 0) + link.UnsentBytes;

    /// <summary>The number of keys copied to the slot move's target so far.</summary>
    public long KeyCount { get; private set; }

    /// <summary>Whether buffered writes wait to be sent to the slot move's target.</summary>
    public bool HasWrites => _stream is { Output.IsEmpty: false };

    /// <summary>Whether the writes buffered for the moving slots while their keys are copied exceed the buffer limit.</summary>
    /// <remarks>
    /// Writes already queued on the connection to the slot move's target count towards the buffer limit too. Snapshot data queued ahead of them does not,
    /// because a single value may exceed the limit.
    /// </remarks>
    public bool IsOverrun => _stream!.Output.Length + Math.Min(link.UnsentBytes, _streamedBytes) > StreamBytesMax(
        host.Engine.Settings.MaxMemory, host.Engine.Server.Facts.SystemMemory);

    /// <summary>Whether the slot move's target can take more keys now.</summary>
    public bool HasRoom => link.UnsentBytes < UnsentBytesMax && Unanswered < UnansweredMax;

    /// <summary>Whether the slot move's target has nearly caught up, so that the remaining writes take only a moment.</summary>
    public bool IsNearlyCaughtUp =>
        _answered >= _sentWithCopy && (Unanswered <= UnansweredMaxAtEnd || _delay.IsOnlyDistance) && !HasWrites && link.UnsentBytes < UnsentBytesMax;

    /// <summary>The limit on writes buffered while the slots' keys are copied. This memory does not count towards <c>maxmemory</c>.</summary>
    /// <param name="maxMemory">The <c>maxmemory</c> setting; 0 means no limit.</param>
    /// <param name="systemMemory">The memory of the machine, or of the container.</param>
    public static long StreamBytesMax(long maxMemory, long systemMemory) =>
        Math.Clamp((maxMemory > 0 ? Math.Min(maxMemory, systemMemory) : systemMemory) / 4, StreamBytesFloor, StreamBytesCeiling);

    /// <summary>Whether the connection to the slot move's target and the key copy are still usable; if not, gives the reason. Counts a lost link.</summary>
    public bool IsUsable(out string reason)
    {
        if (link.IsClosed && _answered > 0)
        {
            host.Engine.Statistics.LostMasterLinks++;
            host.Log.Warning("Lost the link to the master of {0} during a slot move: the connection was closed or has broken", move.To);
        }

        reason = link.IsClosed ? "the connection to the target has ended" : _stream is { IsBroken: true } ? "a database was flushed or swapped meanwhile" : "";
        return reason.Length == 0;
    }

    /// <summary>Counts the replies received from the slot move's target. Returns the first new error, or null.</summary>
    public string? TakeReplies()
    {
        (_answered, var error) = link.Replies.Take();
        _delay.Answered(_answered, host.Now);
        return error;
    }

    /// <summary>Sends the slot move's target a request whose reply becomes <see cref="Answer"/>.</summary>
    public void Ask(params ReadOnlySpan<string> request)
    {
        link.Replies.Keep(_sentCommands + 1);
        Send(request);
    }

    /// <summary>
    /// Sends the slot move's target a no-op write as a probe. A successful reply proves that the target is a serving master and, in a shard with a quorum, that
    /// a majority has everything sent so far. The reply to IMPORTSLOTS proves neither, and a move of empty slots sends no other command.
    /// </summary>
    public void SendProbe() => Send("DEL", _probeKey ??= FindProbeKey());

    /// <summary>Sends a request to the slot move's target.</summary>
    public void Send(params ReadOnlySpan<string> request)
    {
        var output = new OutputBuffer();
        RequestWriter.Write(output, request);
        _sentCommands++;
        link.Send(output);
    }

    /// <summary>Takes a snapshot of the keys and starts buffering writes. Returns false if too many snapshots are running.</summary>
    public bool TryBeginCopy(bool gathersStrings)
    {
        if (host.Engine.Store.TryBeginSnapshot(inParts: true) is not { } snapshot)
        {
            return false;
        }

        SendSharedDefinitions(replacesFunctions: false);
        SendIndexes();
        host.Engine.Propagation.ForgetSelectedDatabase();
        _stream = host.Engine.CreateSlotMoveStream(move);
        var isMoving = new bool[KeySlot.Count];
        foreach (var (first, last) in move.Slots)
        {
            isMoving.AsSpan(first, last - first + 1).Fill(true);
        }

        // With import-mode on, expired keys are moved too: data is being copied in from an external server, which may still extend their TTLs.
        var expiredAtMs = host.Engine.Settings.FollowsSource ? long.MinValue : host.NowMs;
        var placement = host.Cluster.Placement;
        _dump = new SnapshotCommandDump(snapshot, key => isMoving[placement.SlotOf(key)], expiredAtMs, host.Machine.Clock, host.Machine.Workers)
        {
            BatchesStrings = gathersStrings,
            UsesLfu = host.Engine.Settings.MaxMemoryPolicy.IsLfu,
        };
        return true;
    }

    /// <summary>Sends the next keys to the slot move's target. Returns true when all keys have been sent.</summary>
    public bool CopySome(long earnedNanoseconds)
    {
        var dump = _dump!;
        var piece = dump.WritePiece(earnedNanoseconds);
        _sentCommands += dump.CommandCount - _dumped;
        (_dumped, _sentWithCopy) = (dump.CommandCount, _sentCommands);
        KeyCount = dump.KeyCount;
        link.Send(piece);
        if (!dump.IsComplete)
        {
            return false;
        }

        EndDump();
        return true;
    }

    /// <summary>
    /// Sends the buffered writes to the slot move's target. Sends nothing and returns false if there are none, or if the target is too far behind and
    /// <paramref name="everything"/> is not set.
    /// </summary>
    public bool SendWrites(bool everything = false)
    {
        if (!HasWrites || (Unanswered >= UnansweredMax && !everything))
        {
            return false;
        }

        var stream = _stream!;
        _sentCommands += stream.CommandCount - _streamed;
        _streamed = stream.CommandCount;
        _streamedBytes += stream.Output.Length;
        _delay.Sent(_sentCommands, host.Now);
        link.Send(stream.Output);
        return true;
    }

    /// <summary>Sends all remaining data to the slot move's target, after writes to the moving slots have stopped.</summary>
    public void SendRest()
    {
        SendWrites(everything: true);
        if (_stream!.TakeFunctionChange())
        {
            SendSharedDefinitions(replacesFunctions: true);
        }

        SendIndexes();
    }

    /// <summary>Buffers bytes of a write command that this node propagates, so that they can be sent to the slot move's target.</summary>
    public void Append(ReadOnlySpan<byte> bytes) => _stream?.Append(bytes);

    /// <summary>Marks the end of a propagated command.</summary>
    public void EndOfCommand() => _stream?.EndOfCommand();

    /// <summary>Closes the connection to the slot move's target and stops copying keys.</summary>
    public void Close()
    {
        link.Close();
        _stream = null;
        _dump?.Abandon();
        EndDump();
    }

    /// <summary>Sends the scripts, functions, users and settings that all shards share, because a new shard has none yet.</summary>
    private void SendSharedDefinitions(bool replacesFunctions)
    {
        var engine = host.Engine;
        var output = new OutputBuffer();
        foreach (var script in engine.Definitions.GetSharedScripts())
        {
            Write("SCRIPT"u8.ToArray(), "LOAD"u8.ToArray(), script);
        }

        if (engine.Cluster!.View.Map is { } map && !map.HasSlots(map.IndexOf(move.To)))
        {
            if (replacesFunctions)
            {
                Write("FUNCTION"u8.ToArray(), "FLUSH"u8.ToArray());
            }

            foreach (var library in engine.Definitions.GetFunctionLibraries())
            {
                Write("FUNCTION"u8.ToArray(), "LOAD"u8.ToArray(), "REPLACE"u8.ToArray(), library);
            }

            foreach (var request in engine.Definitions.GetShardSettings())
            {
                Write(request);
            }
        }

        link.Send(output);

        void Write(params byte[][] request)
        {
            RequestWriter.Write(output, new OwnedRequestArguments(request).View);
            _sentCommands++;
        }
    }

    /// <summary>
    /// Sends the search index definitions to the slot move's target. The target applies them only if it owns no slots, and so has dropped its own indexes.
    /// Other targets get them too, so that a target running an earlier release refuses the move instead of accepting keys that it would not index.
    /// </summary>
    private void SendIndexes()
    {
        var indexes = IndexDefinitionSet.Of(host.Engine.Indexes.GetDefinitionRequests());
        if (indexes.IsEmpty && !_hasSentIndexes)
        {
            return;
        }

        var output = new OutputBuffer();
        RequestWriter.Write(output, indexes.ToCommand(keepsOthers: false).View);
        _sentCommands++;
        _hasSentIndexes = true;
        link.Send(output);
    }

    /// <summary>
    /// Builds the name of a key that hashes to one of the moving slots but does not exist, because the name contains the slot move's random id.
    /// </summary>
    private string FindProbeKey()
    {
        Span<byte> tag = stackalloc byte[16];
        for (var number = 0; ; number++)
        {
            number.TryFormat(tag, out var length, provider: CultureInfo.InvariantCulture);
            if (move.Has(KeySlot.Of(tag[..length])))
            {
                return $"{{{Encoding.ASCII.GetString(tag[..length])}}}{move.Id}";
            }
        }
    }

    private void EndDump()
    {
        if (_dump is { } dump)
        {
            host.Keyspace.Post(new ReleaseSnapshotWork(dump, host));
        }

        _dump = null;
    }

    /// <summary>Frees a snapshot that is no longer needed, in small steps between other keyspace messages.</summary>
    private sealed record ReleaseSnapshotWork(SnapshotCommandDump Dump, SlotMoveServices Host) : IKeyspaceWorkItem, IThreadPoolWorkItem
    {
        public void Execute(KeyspaceWorkContext turn)
        {
            if (!Dump.Clear(turn.EarnedNanoseconds))
            {
                Host.Machine.Workers.Run(this);
            }
        }

        void IThreadPoolWorkItem.Execute() => Host.Reserved.Post(this);
    }
}
