using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>
/// The way for a whole request that has a script, or whose commands depend on each other across shards. It runs as a <see cref="TentativeRun"/>, and takes
/// effect only if that has missed no key and no reply of another shard.
/// </summary>
internal sealed class ScriptPlan(
    CommandEffects effects, ScriptAttempt attempt, RandomSequence random, TentativeRun.Factory createTentativeRun, RemoteCalls calls,
    List<ClientCommand> commands, List<CommandKey> keys, HashSet<int> databases, string self)
    : CopyPlan(commands, keys.Where(key => calls.IsCopied(key.Name)), databases, self)
{
    private readonly HashSet<byte[]> _locked = new(keys.Select(key => key.Name), ByteKeyComparer.Instance);

    /// <inheritdoc cref="UndeclaredKeys.ListsKeys"/>
    public bool ListsKeys { get; init; }

    /// <inheritdoc cref="UndeclaredKeys.Flushes"/>
    public bool Flushes { get; init; }

    /// <inheritdoc cref="UndeclaredKeys.LacksMemory"/>
    public bool LacksMemory { get; init; }

    /// <inheritdoc cref="UndeclaredKeys.Seed"/>
    public ulong? Seed { get; init; }

    /// <summary>The keys that a scout has reached in place of this plan's run; null if there was no scout.</summary>
    public List<byte[]>? ScoutedKeys { get; set; }

    /// <summary>Runs the request. If it has had all its keys, calls <paramref name="accept"/> and commits it; otherwise returns what it has missed.</summary>
    public UndeclaredKeys? TryDecide(RoundDecision decision, Action accept)
    {
        if (FindRefusal(decision) is { } refusal)
        {
            accept();
            Commands.ForEach(_ => decision.AddKnownReply(refusal));
            return null;
        }

        if (ScoutedKeys is not null)
        {
            var found = new UndeclaredKeys { Seed = Seed, IsOfScout = true };
            found.Keys.AddRange(ScoutedKeys.Where(key => !_locked.Contains(key)));
            return found;
        }

        TentativeRun? run = null;
        List<byte[]?> replies = [];
        bool isCommitted = false;
        var login = new SessionLogin(Commands[0].Session);
        (ulong seed, ulong afterwards) = (Seed ?? random.Next(), random.Next());
        WithCopies(decision, names =>
        {
            calls.BeginRun();
            var resources = new RunResources(_locked, ListsKeys, names, Databases, LacksMemory, seed) { Flushes = Flushes };
            attempt.Tentative = run = createTentativeRun(decision, calls, resources);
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
                isCommitted = !effects.IsDiscarding && TryCommit(decision, names, calls.Writes);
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

        return run!.End();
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

        if (command.Denial is not null || command.RunsAfterCommit)
        {
            return command.Denial;
        }

        // A script gets the real names, and each of its calls is translated.
        if (command.IsScript)
        {
            return decision.Read(new ShardCommand(decision.Shard, command.Words, command));
        }

        OwnedRequestArguments arguments = command.Arguments;
        return run.Intercept(command.Session, command.Row, arguments.View, command.Database) ?? run.Copies.TranslateBack(decision.Read(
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
