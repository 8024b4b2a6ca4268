using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Runs the commands of a round at this shard, and takes their replies. All checks were made before the keys were locked.</summary>
internal sealed class PartRunner(CommandEngine engine, CommandRunner runner) : ISessionHost
{
    /// <summary>The session in which the commands of another shard's clients run.</summary>
    public ClientSession Session => field ??= new ClientSession(0, this, "cross-shard", "", 0) { IsAuthenticated = true, IsRouted = true };

    /// <summary>Whether such a command is running.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>Whether a committed part is running. Its writes must remove expired keys even during a pause.</summary>
    public bool IsCommitting { get; private set; }

    ConnectionBufferSizes ISessionHost.Buffers => default;

    /// <summary>Runs this shard's part of a committed round.</summary>
    public List<ByteString> RunCommitted(IEnumerable<PartCommand> commands, long nowMs)
    {
        IsCommitting = true;
        try
        {
            return [.. commands.Select(command => Run(command, nowMs))];
        }
        finally
        {
            IsCommitting = false;
        }
    }

    /// <summary>Runs a command that a coordinator has sent.</summary>
    public ByteString Run(PartCommand command, long nowMs)
    {
        ClientSession session = Session;
        (session.DatabaseIndex, session.IsNoTouch) = (command.Database, command.IsNoTouch);
        (session.Reply.RespVersion, session.Reply.ShortestDoubles) = (command.IsResp3 ? 3 : 2, engine.Settings.RepliesAsRedis8);
        var request = new OwnedRequestArguments([.. command.Words.Select(word => word.ToByteArray())]);
        return UnsafeByteOperations.UnsafeWrap(Run(session, request.View, nowMs));
    }

    /// <summary>Runs a command in a session, as inside a transaction, and removes its reply from the session's output.</summary>
    public byte[] Run(ClientSession session, in RequestArguments request, long nowMs)
    {
        if (engine.Table.FindForCall(request) is not { } row || !row.AcceptsCount(request.Count) || session.DatabaseIndex >= engine.Store.DatabaseCount)
        {
            return "-ERR This shard does not have the command or its database\r\n"u8.ToArray();
        }

        long before = session.Output.Length;
        IsRunning = true;
        engine.PubSub.BeginReply(session);
        try
        {
            runner.CallAsInTransaction(session, row, request, nowMs);
            byte[] reply = new byte[session.Output.Length - before];
            session.Output.CopyLast(reply);
            return reply;
        }
        finally
        {
            IsRunning = false;
            session.Output.Truncate(before);
            engine.PubSub.EndReply();
        }
    }

    /// <summary>Runs a command while a script may be running. It is propagated even if the script has turned that off.</summary>
    public byte[] RunAside(int database, in RequestArguments request, long nowMs)
    {
        (ClientSession session, bool isSuspended) = (Session, engine.Propagation.IsSuspended);
        (session.DatabaseIndex, engine.Propagation.IsSuspended) = (database, false);
        try
        {
            runner.CallAsInTransaction(session, engine.Table.FindForCall(request)!, request, nowMs);
            return session.Output.ToArray();
        }
        finally
        {
            session.Output.Restart();
            engine.Propagation.IsSuspended = isSuspended;
        }
    }

    void ISessionHost.OutputReady()
    {
    }

    void ISessionHost.Close(string reason)
    {
    }
}
