using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>
/// The general way for a whole request that has a script. The script may turn out to need keys that the round has not locked, so the request runs as a
/// <see cref="TentativeRun"/>, and takes effect only if that has missed none.
/// </summary>
internal sealed class ScriptPlan(
    CommandEffects effects, ScriptAttempt attempt, RandomSequence random, TentativeRun.Factory createTentativeRun, List<ClientCommand> commands,
    IEnumerable<CommandKey> keys, HashSet<int> databases, string self)
    : CopyPlan(commands, keys, databases, self)
{
    /// <inheritdoc cref="UndeclaredKeys.LacksMemory"/>
    public bool LacksMemory { get; init; }

    /// <inheritdoc cref="UndeclaredKeys.Seed"/>
    public ulong? Seed { get; init; }

    /// <summary>Runs the request. If it has had all its keys, calls <paramref name="accept"/> and commits it; otherwise returns what it has missed.</summary>
    public UndeclaredKeys? TryDecide(RoundDecision decision, Action accept)
    {
        if (IsTooLarge(decision))
        {
            accept();
            Decide(decision);
            return null;
        }

        TentativeRun? run = null;
        List<byte[]?> replies = [];
        bool isCommitted = false;
        var login = new SessionLogin(Commands[0].Session);
        (ulong seed, ulong afterwards) = (Seed ?? random.Next(), random.Next());
        WithCopies(decision, names =>
        {
            attempt.Tentative = run = createTentativeRun(names, Databases, LacksMemory);
            random.Restart(seed);
            try
            {
                replies.AddRange(Commands.TakeWhile(_ => !run.MustStop).Select(command => Run(decision, run, command)));
            }
            finally
            {
                attempt.Tentative = null;
                random.Restart(afterwards);
            }

            if (!run.IsDiscarded)
            {
                accept();

                // A node that stops inside the script records no decision, so no other shard may get a part.
                isCommitted = !effects.IsDiscarding && TryCommit(decision, names);
                if (!isCommitted && !effects.IsDiscarding)
                {
                    RefuseAsTooLarge(decision);
                }
            }
        });

        if (isCommitted)
        {
            Finish(decision, run!, replies);
        }
        else
        {
            login.Restore(Commands[0].Session);
        }

        run!.Missed?.Seed = seed;
        return run.Missed;
    }

    /// <summary>Returns null for a command whose effect could not be discarded, such as PUBLISH or SELECT. Its reply depends on no key.</summary>
    private static byte[]? Run(RoundDecision decision, TentativeRun run, ClientCommand command)
    {
        run.Command = command;

        // The scripts after a login run with its user's permissions.
        if (command is { Denial: null, Row.Routing.Action: RouterAction.Login })
        {
            return decision.RunInSession(command.Arguments);
        }

        if (command.Denial is not null || (!command.IsScript && (command.Keys.Count == 0 || command.Row.Publishes)))
        {
            return command.Denial;
        }

        // A script gets the real names, and each of its calls is translated.
        if (command.IsScript)
        {
            return decision.Read(new ShardCommand(decision.Shard, command.Words, command));
        }

        OwnedRequestArguments arguments = command.Arguments;
        return run.Intercept(command.Row, arguments.View, command.Database) ?? run.Copies.TranslateBack(decision.Read(
            new ShardCommand(decision.Shard, (run.Copies.Translate(command.Row, arguments.View) ?? arguments).View.ToList(), command))).ToArray();
    }

    /// <summary>Runs what was put off, in its order, and adds the replies.</summary>
    private void Finish(RoundDecision decision, TentativeRun run, List<byte[]?> replies)
    {
        foreach ((ClientCommand command, byte[]? reply) in Commands.Zip(replies))
        {
            while (run.Publications.TryPeek(out var publication) && ReferenceEquals(publication.Source, command))
            {
                decision.AddReply(PieceKind.Ignored, decision.Run(run.Publications.Dequeue().Command));
            }

            decision.AddKnownReply(reply ?? decision.RunInSession(command.Arguments));
        }
    }
}
