using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Masters;
using AkkaKv.Slots;

namespace AkkaKv.Router.Requests;

/// <summary>
/// A router loop's pool of request objects, which avoids allocations. It also parses a stored request's arguments again when they are needed.
/// </summary>
internal sealed class RequestPool(ShardRoutingTable shards)
{
    private const int KeptMax = 16 * 1024;
    private const int GroupsKeptMax = 2 * 1024;

    /// <summary>The position of the id in <c>FT.CURSOR READ index id</c>.</summary>
    private const int CursorIdAt = 3;

    private readonly Stack<RoutedRequest> _free = new();
    private readonly Stack<RoutedRequest> _freeGroups = new();
    private readonly RequestParser _parser = new() { BulkLengthMax = int.MaxValue };
    private readonly RequestBatch _batch = new();
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    public KeyPlacement Placement => shards.Placement;

    public RoutedRequest TakeEmpty()
    {
        var request = _free.TryPop(out var free) ? free : new RoutedRequest();
        (request.Command, request.Slot) = (RoutedCommand.Unknown, RoutedRequest.NoSlot);
        return request;
    }

    /// <summary>Copies a group of pipelined requests from the start of the client's input into one pooled request object.</summary>
    public RoutedRequest Take(in PipelinedRequestGroup group, ReadOnlySpan<byte> input, bool hasSlots)
    {
        var request = group.Count == 1 ? TakeEmpty() : _freeGroups.TryPop(out var free) ? free : new RoutedRequest(isForGroups: true);
        (request.Command, request.Slot, request.Count, request.LacksSlot) = (group.Command, RoutedRequest.NoSlot, group.Count, hasSlots);
        request.Bytes.Write(input[..group.Length]);
        return request;
    }

    /// <summary>Copies a client's request into a pooled object, and looks up its command and, in a sharded cluster, its hash slot.</summary>
    public RoutedRequest Take(in RequestArguments arguments, bool hasSlots)
    {
        var request = TakeEmpty();
        if (arguments.Raw.IsEmpty)
        {
            RequestWriter.Write(request.Bytes, arguments);
        }
        else
        {
            request.Bytes.Write(arguments.Raw);
        }

        request.Command = RoutedCommand.Of(arguments);
        if (hasSlots && request.Command is { Row: { Keys.Count: > 0 } row, Action: not RouterAction.Subscription })
        {
            request.Slot = row.SingleKeyPosition > 0 ? Placement.SlotOf(arguments[row.SingleKeyPosition]) : SlotOfKeys(row, arguments);
        }
        else if (hasSlots && request.Command.Rule.To == RoutingTarget.QueryCursor)
        {
            request.Slot = SlotOfCursor(arguments);
        }

        return request;
    }

    /// <summary>Finds the slot of a single request by the present placement rules, and all its slots if it is planned to be sent whole.</summary>
    public void AssignSlots(RoutedRequest request)
    {
        (request.Slot, request.LacksSlot) = (SlotOfKeys(request.Command.Row!, Parse(request)), false);
        if (request is { IsPlanned: true, Slot: RoutedRequest.SeveralSlots } or { Details.Slots: not null })
        {
            request.EnsureDetails().Slots = SlotsOf(request);
        }
    }

    public void Return(RoutedRequest request)
    {
        request.Clear();
        var (free, keptMax) = request.IsForGroups ? (_freeGroups, GroupsKeptMax) : (_free, KeptMax);
        if (free.Count < keptMax)
        {
            free.Push(request);
        }
    }

    /// <summary>Parses a stored request's arguments, which are valid until the next call.</summary>
    public RequestArguments Parse(RoutedRequest request) => ParseAll(request)[0];

    /// <summary>Parses the one or more pipelined requests stored in a request object. The result is valid until the next call.</summary>
    public RequestBatch ParseAll(RoutedRequest request) => ParseAll(request.Bytes);

    /// <summary>The argument positions of a request's keys. The list is valid until the next call.</summary>
    public List<(int Position, KeySpec Spec)> FindKeys(CommandRow row, in RequestArguments arguments)
    {
        _keys.Clear();
        if (!CommandKeyExtractor.TryFind(row, arguments, _keys, withChannels: true))
        {
            _keys.Clear();
        }

        return _keys;
    }

    /// <summary>The slot of each of a stored request's keys.</summary>
    public List<int> SlotsOf(RoutedRequest request)
    {
        var arguments = Parse(request);
        return FindKeys(request.Command.Row!, arguments).ConvertAll(key => Placement.SlotOf(arguments[key.Position]));
    }

    /// <summary>The slot of each key of some requests in RESP.</summary>
    public List<int> SlotsOf(ByteBuffer requests)
    {
        var (batch, slots) = (ParseAll(requests), new List<int>());
        for (var i = 0; i < batch.Count; i++)
        {
            var arguments = batch[i];
            if (RoutedCommand.Of(arguments) is { Row: { Keys.Count: > 0 } row, Action: not RouterAction.Subscription })
            {
                slots.AddRange(FindKeys(row, arguments).Select(key => Placement.SlotOf(arguments[key.Position])));
            }
        }

        return slots;
    }

    private RequestBatch ParseAll(ByteBuffer requests)
    {
        _batch.Clear();
        _parser.Parse(requests.Array, 0, requests.Length, _batch, out _);
        return _batch;
    }

    /// <summary>The slot that an FT.CURSOR id belongs to. A non-numeric id gets no slot, because any master can produce the error.</summary>
    private static int SlotOfCursor(in RequestArguments arguments) =>
        arguments.Count > CursorIdAt && DecimalNumber.TryParse(arguments[CursorIdAt], out long id) ? (int)(id & (KeySlot.Count - 1)) : RoutedRequest.NoSlot;

    public int SlotOfKeys(CommandRow row, in RequestArguments arguments)
    {
        var slot = RoutedRequest.NoSlot;
        foreach (var (position, _) in FindKeys(row, arguments))
        {
            var next = Placement.SlotOf(arguments[position]);
            if (slot != RoutedRequest.NoSlot && next != slot)
            {
                return RoutedRequest.SeveralSlots;
            }

            slot = next;
        }

        return slot;
    }
}
