using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Scripts;

namespace AkkaKv.Sentinel.Requests;

/// <summary>Executes the SENTINEL subcommands that the sentinel answers itself, and routes the others to the monitors.</summary>
public static class SentinelCommands
{
    private const string NoSuchMaster = "ERR No such master with that name";

    /// <summary>
    /// Executes or routes a SENTINEL subcommand. If the request is invalid or concerns the sentinel itself, writes the reply and returns null. Otherwise
    /// returns the subcommand and the masters it applies to, whose monitors answer it using <see cref="PerMasterSentinelCommands"/>.
    /// </summary>
    public static SentinelSubcommandRoute? ExecuteOrRoute(ISentinelCommandHost directory, SentinelArguments request, ReplyWriter reply)
    {
        if (request.Count < 2)
        {
            reply.Error("ERR wrong number of arguments for 'sentinel' command");
            return null;
        }
        if (SentinelSubcommand.Find(request[1]) is not { } row)
        {
            reply.Error($"ERR unknown subcommand '{request[1]}'. Try SENTINEL HELP.");
            return null;
        }
        if (!request.Fits(row))
        {
            reply.Error($"ERR wrong number of arguments for 'sentinel|{row.Name}' command");
            return null;
        }
        switch (row.Target)
        {
            case SentinelSubcommandHandlerKind.Master when directory.Masters.Any(master => master.Name == request[2]):
                return row.Name == "set" && !ScriptSettingValidator.Allow(directory, request, reply) ? null : new SentinelSubcommandRoute(row, [request[2]]);
            case SentinelSubcommandHandlerKind.Master:
                reply.Error(NoSuchMaster);
                return null;
            case SentinelSubcommandHandlerKind.MasterByAddress:
                return RouteByAddress(directory, row, request, reply);
            case SentinelSubcommandHandlerKind.EveryMaster:
                return new SentinelSubcommandRoute(row, [.. directory.Masters.Select(master => master.Name).Where(name => IsAsked(row, request, name))]);
            default:
                Execute(directory, row, request, reply);
                return null;
        }
    }

    /// <summary>Whether a SENTINEL subcommand applies to the named master. MASTERS applies to all masters, INFO-CACHE only to those in its arguments.</summary>
    private static bool IsAsked(SentinelSubcommand row, SentinelArguments request, string name) =>
        row.Name is "masters" or "primaries" || request.From(2).Contains(name);

    private static SentinelSubcommandRoute? RouteByAddress(
        ISentinelCommandHost directory, SentinelSubcommand row, SentinelArguments request, ReplyWriter reply)
    {
        if (!request.TryNumber(3, out var port) || !request.TryNumber(4, out _))
        {
            reply.Error("ERR value is not an integer or out of range");
            return null;
        }
        var master = directory.Masters.FirstOrDefault(known => known.Address.Host == request[2] && known.Address.Port == port);
        if (master is not null)
        {
            return new SentinelSubcommandRoute(row, [master.Name]);
        }

        PerMasterSentinelCommands.WriteMasterDownReply(reply, isDown: false, "*", 0);
        return null;
    }

    private static void Execute(ISentinelCommandHost directory, SentinelSubcommand row, SentinelArguments request, ReplyWriter reply)
    {
        switch (row.Name)
        {
            case "myid":
                reply.Bulk(directory.MyId);
                break;
            case "get-master-addr-by-name" or "get-primary-addr-by-name":
                WriteAddress(directory, request[2], reply);
                break;
            case "monitor":
                Monitor(directory, request, reply);
                break;
            case "remove":
                Remove(directory, request[2], reply);
                break;
            case "reset":
                Reset(directory, request[2], reply);
                break;
            case "pending-scripts":
                PendingScripts.Write(directory.Scripts, directory.NowMs, reply);
                break;
            case "plan":
                var plan = directory.Plan;
                reply.Array(plan.Count);
                foreach (var line in plan)
                {
                    reply.Bulk(line);
                }

                break;
            case "forget-process" when !directory.ForgetProcess(request[2]):
                reply.Error("ERR The feature level waits for no stopped process at that cluster address");
                break;
            case "forget-process":
            case "flushconfig":
                AnswerWhenSaved(directory, reply);
                break;
            case "machines" or "remove-machine" or "min-shards":
                if (!TryAnswerFromRoster(directory, row.Name, request, reply))
                {
                    reply.Error("ERR This cluster was not made by akkakv start");
                }

                break;
            case "simulate-failure":
                SimulateFailure(directory, request, reply);
                break;
            case "config":
                SentinelSettingsCommands.Config(directory, request, reply);
                break;
            case "debug":
                SentinelSettingsCommands.Debug(directory, request, reply);
                break;
            case "help":
                SentinelHelp.Write(reply);
                break;
            default:
                throw new InvalidOperationException($"SENTINEL {row.Name} has no handler.");
        }
    }

    private static bool TryAnswerFromRoster(ISentinelCommandHost directory, string name, SentinelArguments request, ReplyWriter reply) => name switch
    {
        "machines" => directory.TryListMachines(reply),
        "remove-machine" => directory.TryRemoveMachine(request[2], request.Count > 3, reply),
        _ => directory.TrySetMinShards(SentinelArguments.TryParse(request[2], out var count) ? count : 0, reply),
    };

    private static void WriteAddress(ISentinelCommandHost directory, string name, ReplyWriter reply)
    {
        if (directory.Masters.FirstOrDefault(known => known.Name == name) is not { } master)
        {
            reply.NullArray();
            return;
        }
        reply.Array(2);
        reply.Bulk(master.Address.Host);
        reply.BulkInteger(master.Address.Port);
    }

    private static void Monitor(ISentinelCommandHost directory, SentinelArguments request, ReplyWriter reply)
    {
        if (!request.TryNumber(5, out var quorum))
        {
            reply.Error("ERR Invalid quorum");
        }
        else if (!request.TryNumber(4, out var port))
        {
            reply.Error("ERR Invalid port");
        }
        else if (quorum <= 0)
        {
            reply.Error("ERR Quorum must be 1 or greater.");
        }
        else if (!directory.CanResolve(request[3]))
        {
            reply.Error("ERR Invalid IP address or hostname specified");
        }
        else if (directory.Masters.Any(master => master.Name == request[2]))
        {
            reply.Error("ERR Duplicate master name.");
        }
        else if (port is <= 0 or > 65535)
        {
            reply.Error("ERR Invalid port number.");
        }
        else if (request[2].Length == 0)
        {
            reply.Error("ERR Invalid master name");
        }
        else
        {
            directory.Watch(new MasterSettings
            {
                Name = request[2],
                Address = new HostPort(request[3], (int)port),
                Quorum = (int)Math.Min(quorum, int.MaxValue),
                DownAfterMs = directory.Timings.DefaultDownAfterMs,
                FailoverTimeoutMs = directory.Timings.DefaultFailoverTimeoutMs,
            });
            AnswerWhenSaved(directory, reply);
        }
    }

    /// <summary>As in Redis, the change stays in effect even if saving fails. The reply tells the client whether it was saved.</summary>
    internal static void AnswerWhenSaved(ISentinelCommandHost directory, ReplyWriter reply)
    {
        if (directory.Flush() is { } problem)
        {
            reply.Error(NotSaved(problem));
        }
        else
        {
            reply.Ok();
        }
    }

    /// <summary>The error reply for a change that could not be saved to the sentinel's configuration file.</summary>
    public static string NotSaved(string problem) => $"ERR Failed to save config file: {problem}";

    private static void Remove(ISentinelCommandHost directory, string name, ReplyWriter reply)
    {
        if (!directory.Masters.Any(master => master.Name == name))
        {
            reply.Error(NoSuchMaster);
            return;
        }
        directory.Unwatch(name);
        AnswerWhenSaved(directory, reply);
    }

    private static void Reset(ISentinelCommandHost directory, string pattern, ReplyWriter reply)
    {
        var names = directory.Masters.Select(master => master.Name).Where(name => GlobPattern.MatchesName(pattern, name)).ToList();
        foreach (var name in names)
        {
            directory.Reset(name);
        }

        reply.Integer(names.Count);
    }

    private static void SimulateFailure(ISentinelCommandHost directory, SentinelArguments request, ReplyWriter reply)
    {
        var flags = 0;
        foreach (var word in request.From(2))
        {
            switch (word.ToLowerInvariant())
            {
                case "crash-after-election":
                    flags |= 1;
                    break;
                case "crash-after-promotion":
                    flags |= 2;
                    break;
                case "help":
                    reply.Array(2);
                    reply.Bulk("crash-after-election");
                    reply.Bulk("crash-after-promotion");
                    return;
                default:
                    reply.Error("ERR Unknown failure simulation specified");
                    return;
            }
        }
        directory.SimulateFailures(flags);
        reply.Ok();
    }
}
