using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Runs the commands of a round at this shard, and takes their replies. All checks were made before the keys were locked.</summary>
internal sealed class PartRunner(
    KeyValueStore store, ServerSettings settings, RunningRequest running, PubSubHub pubSub, CommandEffects effects, CommandRunner runner) : ISessionHost
{
    private readonly RequestBatch _pipeline = new();

    /// <summary>The session in which the commands of another shard's clients run.</summary>
    /// <remarks>Libraries that parse the lines of MONITOR need a port in its address.</remarks>
    public ClientSession Session => field ??= new ClientSession(0, this, "cross-shard:0", "", 0) { IsAuthenticated = true, IsRouted = true };

    ConnectionBufferSizes ISessionHost.Buffers => default;

    /// <summary>Runs this shard's part of a committed round.</summary>
    public List<ByteString> RunCommitted(IEnumerable<PartCommand> commands, long nowMs)
    {
        running.IsCommitting = true;
        Session.AddedReplyBytes = 0;
        try
        {
            return [.. commands.Select(command => Run(command, nowMs))];
        }
        finally
        {
            running.IsCommitting = false;
        }
    }

    /// <summary>Runs a command that a coordinator has sent.</summary>
    public ByteString Run(PartCommand command, long nowMs)
    {
        ClientSession session = Session;
        (session.DatabaseIndex, session.IsNoTouch) = (command.Database, command.IsNoTouch);
        (session.Reply.RespVersion, session.Reply.ShortestDoubles) = (command.IsResp3 ? 3 : 2, settings.RepliesAsRedis8);
        var request = new OwnedRequestArguments([.. command.Words.Select(word => word.ToByteArray())]);
        (running.IsPop, running.WritesCopyBack) = (command.IsPop, command.Events is not null);
        try
        {
            return UnsafeByteOperations.UnsafeWrap(Run(session, request.View, command.Series, nowMs));
        }
        finally
        {
            (running.IsPop, running.WritesCopyBack) = (false, false);
            PublishEventsOf(command);
        }
    }

    /// <summary>Runs a command. With <paramref name="series"/> it returns a <see cref="SeriesResult"/>, unless the round is committed already.</summary>
    public byte[] Run(ClientSession session, in RequestArguments request, SeriesCall? series, long nowMs)
    {
        if (series is null)
        {
            return Run(session, request, nowMs);
        }

        SeriesResult result = (running.Series = new SeriesExchange(series)).Result;
        try
        {
            KeyValueEntry entry = session.DatabaseIndex < store.DatabaseCount ? store[session.DatabaseIndex].Find(request[1]) : default;
            for (int index = 0; LinkedKeys.TryGet(entry, index, out ReadOnlySpan<byte> key); index++)
            {
                result.Linked.Add(ByteString.CopyFrom(key));
            }

            byte[] reply = Run(session, request, nowMs);
            result.Reply = UnsafeByteOperations.UnsafeWrap(reply);
            return running.IsCommitting ? reply : result.ToByteArray();
        }
        finally
        {
            running.Series = null;
        }
    }

    /// <summary>Runs a command in a session, as inside a transaction, and removes its reply from the session's output.</summary>
    public byte[] Run(ClientSession session, in RequestArguments request, long nowMs)
    {
        // A script of the round has its calls run here too.
        (long before, bool isNested) = (session.Output.Length, running.IsInRound);
        if (!isNested)
        {
            running.IsInRound = true;
            pubSub.BeginReply(session);
        }

        try
        {
            if (request.Count == 2 && request[0].SequenceEqual(PipelinePlan.Name))
            {
                CallAll(session, request[1].ToArray(), nowMs);
            }
            else
            {
                Call(session, request, nowMs);
            }

            byte[] reply = new byte[session.Output.Length - before];
            session.Output.CopyLast(reply);
            return reply;
        }
        finally
        {
            session.Output.Truncate(before);
            if (!isNested)
            {
                running.IsInRound = false;
                pubSub.EndReply();
            }
        }
    }

    private void CallAll(ClientSession session, byte[] pipeline, long nowMs)
    {
        _pipeline.Clear();
        new RequestParser().Parse(pipeline, 0, pipeline.Length, _pipeline, out _);
        session.Reply.Array(_pipeline.Count);
        for (int i = 0; i < _pipeline.Count; i++)
        {
            Call(session, _pipeline[i], nowMs);
        }
    }

    private void Call(ClientSession session, in RequestArguments request, long nowMs)
    {
        if (CommandTable.Default.FindForCall(request) is { } row && row.AcceptsCount(request.Count) && session.DatabaseIndex < store.DatabaseCount)
        {
            runner.CallAsInTransaction(session, row, request, nowMs);
        }
        else
        {
            session.Output.Write("-ERR This shard does not have the command or its database\r\n"u8);
        }
    }

    private void PublishEventsOf(PartCommand command)
    {
        if (command is { Events: { } events, Words: [_, var key, ..] } && command.Database < store.DatabaseCount)
        {
            foreach (ByteString name in events.Names)
            {
                effects.PublishEvent(name.Span, key.Span, store[command.Database]);
            }

            foreach (ByteString name in events.FedNames)
            {
                effects.NotifyFeedsOfCopy(name.Span, key.Span, store[command.Database]);
            }
        }
    }

    void ISessionHost.OutputReady()
    {
    }

    void ISessionHost.Close(string reason)
    {
    }
}
