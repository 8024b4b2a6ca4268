using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.CrossShard.Scouts;

/// <summary>Goes through a request's commands and its scripts' calls for a <see cref="ScriptScout"/>, one at a time.</summary>
internal sealed class ScoutRun(
    KeyValueStore store, IServerControl server, AccessControl access, ShardScope scope, ScoutStates states, RequestPlan plan, ScoutCalls calls)
{
    /// <summary>A scout cannot be suspended between two calls, and cannot be killed. So it gives up after so many ticks of Lua, or after so long.</summary>
    private const int ComputeTicksMax = 100, ComputeMaxMs = 200;

    private static readonly byte[] Ok = "+OK\r\n"u8.ToArray();

    private readonly Queue<ClientCommand> _commands = new(((ScriptPlan)plan.Commands[0]).Commands);
    private readonly RandomSequence _seeds = new(plan.Undeclared!.Seed!.Value);
    private int _callsLeft = plan.Undeclared.Scouting.CallsDue;
    private SuspendedScript? _script;
    private int _ticks;
    private long _stepNanoseconds;

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate ScoutRun Factory(RequestPlan plan, ScoutCalls calls);

    public bool HasEnded => _callsLeft <= 0 || calls.IsLost || (_script is null && _commands.Count == 0);

    /// <summary>Makes the next call, unless it has to wait for <see cref="ScoutCalls.Question"/>.</summary>
    public void Step()
    {
        (_ticks, _stepNanoseconds) = (0, server.TimestampNanoseconds);
        if (_script is null)
        {
            Begin(_commands.Peek());
        }
        else if (_script.Lua.Pending is not { } call)
        {
            CloseScript();
        }
        else if (TryAnswer(_script, call) is { } reply)
        {
            _callsLeft--;
            _script.Lua.Resume(reply);
        }
    }

    public void CloseScript()
    {
        if (_script is not null)
        {
            states.Close(_script.Lua);
            _script = null;
        }
    }

    private static bool UsesKeys(ClientCommand command) => command is { Keys.Count: > 0, Row: { Publishes: false, Name: not "migrate" } };

    private void Begin(ClientCommand command)
    {
        if (command is { Denial: null, IsScript: true })
        {
            LuaScout? lua = states.Open(command.Row, command.Arguments.View, (uint)_seeds.Next(), MayCompute);
            var session = new ClientSession(0, command.Session.Host, "scout", "", 0) { DatabaseIndex = command.Database };
            session.IsNoTouch = command.Session.IsNoTouch;
            _script = lua is null ? null : new SuspendedScript(lua, command, session);
        }
        else if (UsesKeys(command) && calls.TryRun(command, usesReply: false) is null)
        {
            return;
        }

        _commands.Dequeue();
    }

    private bool MayCompute() => ++_ticks <= ComputeTicksMax && (server.TimestampNanoseconds - _stepNanoseconds) / 1_000_000 < ComputeMaxMs;

    private byte[]? TryAnswer(SuspendedScript script, ScoutedCall call)
    {
        RequestArguments request = call.Request.View;
        if (script.Command.Session.Commands.FindForCall(request) is not { } row || !MayCall(script, row, request))
        {
            return "-ERR The script may not make this call\r\n"u8.ToArray();
        }

        script.Session.Reply.RespVersion = call.RespVersion;
        var command = ClientCommand.Of(script.Session, row, request, script.Session.DatabaseIndex, scope);
        if (UsesKeys(command))
        {
            return calls.TryRun(command, call.UsesReply);
        }

        if (row.FullName == "select" && DecimalNumber.TryParse(request[1], out long database) && database >= 0 && database < store.DatabaseCount)
        {
            script.Session.DatabaseIndex = (int)database;
        }

        // The replies to other commands are guessed.
        return row.FullName == "time" ? plan.Calls!.ReplyToTime(server.UnixTimeMicroseconds) : Ok;
    }

    private bool MayCall(SuspendedScript script, CommandRow row, in RequestArguments request) =>
        row.AcceptsCount(request.Count) && !row.Has(CommandFlags.NoScript) && (KeyLocks.Writes(script.Command.Row) || !row.Has(CommandFlags.Write))
        && (script.Command.Session.Account is not { } user || access.Check(user, row, request, script.Session.DatabaseIndex).IsAllowed);

    /// <summary>A script, the client's command that has started it, and a session that only holds the settings of its calls.</summary>
    private sealed record SuspendedScript(LuaScout Lua, ClientCommand Command, ClientSession Session);
}
