using System.Text.Json;
using AkkaKv.Proof.Histories;
using AkkaKv.Proof.Transactions;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// Clients that append to shared keys and read them: in transactions with and without WATCH, in scripts, by MGET, by single commands, and in pipelines
/// of all these. Their history must be strictly serializable, with each pipeline in its order.
/// </summary>
internal sealed class TransactionWorkload(WorkloadContext context, SimulationRandom random) : IVerifiableWorkloadKeys
{
    private const int ViolationsShownMax = 3;

    /// <summary>Runs the commands in ARGV. Only the first key is declared, so the script often writes before it meets another shard.</summary>
    private const string Script = """
        local replies = {}
        for index, command in ipairs(ARGV) do replies[index] = redis.call(unpack(cjson.decode(command))) end
        return replies
        """;

    private readonly List<Period> _periods = [];

    /// <summary>A logical clock, which also orders a reply and a request of the same microsecond.</summary>
    private long _now;
    private long _finalReadsBegin = long.MaxValue;

    /// <summary>The number of acknowledged requests with several keys in the checked history.</summary>
    public long Committed { get; private set; }

    /// <summary>Whether no fault can refuse a request. Otherwise a missing reply may have been an error, after which its pipeline has gone on.</summary>
    public bool ChecksPrefixes { get; set; }

    /// <summary>Null unless the options ask for placement rules.</summary>
    public PlacementRuleChanger? Rules { get; private set; }

    public IReadOnlyList<string> Keys => [.. _periods.SelectMany(period => period.Planner.Keys)];

    public IEnumerable<WorkloadRequest> FinalReads
    {
        get
        {
            _finalReadsBegin = ++_now;
            return Keys.Select(key => WorkloadRequest.Read(TransactionPlanner.ReadOf(key)));
        }
    }

    /// <summary>Starts the clients of the routers, and one more that uses one key at a time and may talk to the masters directly.</summary>
    public void Start(int clients, long meanPauseMs)
    {
        context.Checked.Add(this);
        for (var index = 0; index < clients; index++)
        {
            var client = new SimulatedRedisClient(context, random, "transactions", needsRouter: true);
            context.Repeat(random, meanPauseMs, next => Turn(client, CurrentPeriod(), next));
        }

        var single = new SimulatedRedisClient(context, random, "single-keys");
        context.Repeat(random, meanPauseMs, next =>
        {
            var period = CurrentPeriod();
            Send(single, period, RequestOf(period.Planner.DrawSingleKeyCommand()), next);
        });
        Rules = context.Options.HasPlacementRules ? new PlacementRuleChanger(context, random.Fork(), () => CurrentPeriod().Planner) : null;
        Rules?.Start();
    }

    public void CheckFinal(RequestResult answer) =>
        Record(_periods.First(period => period.Planner.Keys.Contains(answer.Request.Commands[0][1])), answer, _finalReadsBegin, []);

    /// <summary>Checks the history so far. It shows all lost writes only after the final reads.</summary>
    public void CheckHistory()
    {
        if (_periods.SelectMany(period => SerializabilityChecker.Violations(period.History)).ToList() is { Count: > 0 } violations)
        {
            throw new InvariantViolation("serializability", string.Join('\n', violations.Take(ViolationsShownMax)));
        }
    }

    private static WorkloadRequest RequestOf(string[] command) => new([command], TransactionPlanner.IsAppend(command));

    private static WorkloadRequest RequestOf(string[][] commands) =>
        WorkloadRequest.Transaction(commands) with { IsWrite = commands.Any(TransactionPlanner.IsAppend) };

    private static WorkloadRequest ScriptOf(string[][] commands) =>
        WorkloadRequest.Write(["EVAL", Script, "1", commands[0][1], .. commands.Select(command => JsonSerializer.Serialize(command))]);

    private static IEnumerable<TransactionStep> StepsOf(RequestResult answer, bool usesReply)
    {
        var (commands, reply) = (answer.Request.Commands, usesReply ? answer.Result : null);
        if (commands is [["EVAL", _, _, _, .. var calls]])
        {
            return calls.SelectMany((call, index) => TransactionPlanner.StepsOf(JsonSerializer.Deserialize<string[]>(call)!, reply?[index]));
        }

        if (commands is [var command])
        {
            return TransactionPlanner.StepsOf(command, reply);
        }

        return commands[1..^1].SelectMany((queued, index) => TransactionPlanner.StepsOf(queued, reply?[index]));
    }

    private static bool IsWhole(RespValue reply, int commands) => reply.Items.Count == commands && !reply.Items.Any(item => item.IsError);

    /// <summary>After an accepted loss the clients go on with new keys, whose history can be checked again.</summary>
    private Period CurrentPeriod()
    {
        if (_periods.Count == 0 || (context.MayHaveLostSince(_periods[^1].StartMs) && !context.MayHaveLostSince(context.Queue.NowMs)))
        {
            // A brace that is never closed makes no hash tag, so the keys lie on any shards. A placement rule can have none.
            var prefix = context.Options.HasPlacementRules ? $"ruled{context.NextNumber()}" : context.NewTag().TrimEnd('}');
            _periods.Add(new Period(context.Queue.NowMs, new TransactionPlanner(prefix, count => (int)random.Between(0, count - 1)), []));
        }

        return _periods[^1];
    }

    private void Turn(SimulatedRedisClient client, Period period, Action next)
    {
        var (planner, roll) = (period.Planner, random.Between(0, 13));
        if (roll > 9)
        {
            SendPipeline(client, period, next);
            return;
        }

        if (roll < 2)
        {
            Watch(client, period, next);
            return;
        }

        var request = roll < 4 && context.Options.HasSharedTransactions ? ScriptOf(planner.DrawTransaction())
            : roll < 7 ? RequestOf(planner.DrawTransaction())
            : RequestOf(roll < 9 ? planner.DrawMultiGet() : planner.DrawSingleKeyCommand());
        Send(client, period, request, next);
    }

    private void Send(SimulatedRedisClient client, Period period, WorkloadRequest request, Action next)
    {
        var invoked = ++_now;
        client.Send(request, answer =>
        {
            Record(period, answer, invoked, []);
            next();
        });
    }

    private void SendPipeline(SimulatedRedisClient client, Period period, Action next)
    {
        List<WorkloadRequest> requests = [.. period.Planner.DrawPipeline().Select(RequestOf)];
        if (random.Chance(0.3))
        {
            var commands = period.Planner.DrawTransaction();
            var isScript = context.Options.HasSharedTransactions && random.Chance(0.5);
            requests.Insert((int)random.Between(0, requests.Count), isScript ? ScriptOf(commands) : RequestOf(commands));
        }

        var invoked = ++_now;
        client.Send(requests, answers =>
        {
            Array.ForEach(answers, answer => Record(period, answer, invoked, [], pipeline: invoked));
            next();
        });
    }

    /// <summary>If a watched transaction commits, what was read after the WATCH is still current. So those reads count as its first steps.</summary>
    private void Watch(SimulatedRedisClient client, Period period, Action next)
    {
        var (keys, invoked) = (period.Planner.DrawWatchedKeys(), ++_now);
        client.Send([WorkloadRequest.Read(["WATCH", .. keys]), .. keys.Select(key => RequestOf(TransactionPlanner.ReadOf(key)))], answers =>
        {
            Array.ForEach(answers[1..], read => Record(period, read, invoked, []));
            if (!client.IsConnected || answers.Any(answer => answer.Outcome != RequestOutcome.Executed) || answers[0].Result.Text != "OK")
            {
                Abandon();
                return;
            }

            invoked = ++_now;
            client.Send(RequestOf(period.Planner.DrawTransaction()) with { FollowsWatch = true }, answer =>
            {
                Record(period, answer, invoked, answers[1..].SelectMany(read => StepsOf(read, usesReply: true)));
                (answer.Reply is { IsError: false } ? next : Abandon)();
            });
        });

        // A WATCH that stayed in force could abort a later transaction.
        void Abandon()
        {
            client.Disconnect();
            next();
        }
    }

    private void Record(Period period, RequestResult answer, long invoked, IEnumerable<TransactionStep> watchedReads, long? pipeline = null)
    {
        // An accepted loss can take a shard's part of a committed transaction, and the reply says so.
        var isExecuted = answer.Outcome == RequestOutcome.Executed && !(context.MayHaveLostSince(period.StartMs)
            && answer.Result.Items.Any(item => item.IsError && item.Text.StartsWith("UNKNOWNOUTCOME A shard no longer knows", StringComparison.Ordinal)));
        var count = answer.Request.Commands is [["EVAL", _, _, _, .. var calls]] ? calls.Length : answer.Request.Commands.Length - 2;
        if (isExecuted && answer.Request.Name is "EXEC" or "EVAL" && !IsWhole(answer.Result, count))
        {
            throw new InvariantViolation("transactions", $"{answer}: each command must have a result");
        }

        // A reply that arrives after a loss was allowed proves nothing.
        var isReliable = !context.MayHaveLostSince(period.StartMs) && !context.Target.MayEvict(hasExpiry: false);
        var outcome = answer.Outcome == RequestOutcome.Refused ? OperationOutcome.Refused
            : isExecuted && isReliable ? OperationOutcome.Acknowledged : OperationOutcome.Unknown;
        TransactionStep[] steps = [.. isReliable ? watchedReads : [], .. StepsOf(answer, isExecuted).Where(step => isReliable || step is AppendStep)];
        var name = $"{(answer.Request.FollowsWatch ? "watched " : "")}{answer.Request.Name} at {answer.Server}, {answer.SentMs} to {answer.EndedMs} ms";
        period.History.Add(new RecordedTransaction(name, steps, invoked, ++_now, outcome)
        {
            Pipeline = pipeline,
            IsUnanswered = ChecksPrefixes && outcome == OperationOutcome.Unknown && answer.Reply is null,
        });
        Committed += outcome == OperationOutcome.Acknowledged && steps.Length > 1 ? 1 : 0;
    }

    /// <summary>The keys and the history from one accepted loss to the next.</summary>
    private sealed record Period(long StartMs, TransactionPlanner Planner, List<RecordedTransaction> History);
}
