using System.Text;
using AkkaKv.Commands.Handlers.Streams;
using AkkaKv.Definitions;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Feeds;
using AkkaKv.Engine.Scripts;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>The CLIENT ROUTED subcommands of transactions across shards. Their sender has proved that it knows the cluster's secret.</summary>
internal sealed class CrossShardCommands(CrossShardTransactions transactions, ScriptCache scripts, FeedDelivery feeds)
{
    private const int FirstArgument = 3;

    /// <summary>CLIENT ROUTED PEEK <c>command</c>, which only a round can run. Returns false for any other subcommand.</summary>
    public bool TryProbe(CommandContext context)
    {
        bool isProbe = transactions.IsRunningPart && context.Args.Count > FirstArgument && context.IsWord(2, "PEEK"u8);
        if (isProbe)
        {
            StreamReadReport.Peek(context, context.Args.From(FirstArgument));
        }

        return isProbe;
    }

    /// <summary>Returns false for any other subcommand.</summary>
    public bool TryRun(CommandContext context)
    {
        if (context.Args.Count == FirstArgument + 2 && context.IsWord(2, "WATCHED"u8))
        {
            AddWatch(context);
            return true;
        }

        if (context.Args.Count > FirstArgument && context.IsWord(2, "UNCHANGED"u8))
        {
            ReplyWithUnchangedTime(context);
            return true;
        }

        // CLIENT ROUTED OWNED: the digest of the slots whose keys this master lists; null while some of them are changing their owner.
        if (context.Args.Count == FirstArgument && context.IsWord(2, "OWNED"u8))
        {
            ReplyWithOwnedSlots(context);
            return true;
        }

        // CLIENT ROUTED ALONE: the next request may reach other shards, because none of the client's requests can overtake it there or be overtaken.
        if (context.Args.Count == FirstArgument && context.IsWord(2, "ALONE"u8) && context.Session.Link is { } link)
        {
            link.AloneRequest = link.Number + 1;
            context.Reply.Ok();
            return true;
        }

        // CLIENT ROUTED ORDERED: serves the next requests, until one is refused that the router will repeat.
        if (context.Args.Count == FirstArgument && context.IsWord(2, "ORDERED"u8) && context.Session.Link is { } ordered)
        {
            (ordered.KeepsOrder, ordered.IsHalted) = (true, false);
            context.Reply.Ok();
            return true;
        }

        if (context.Args.Count == FirstArgument + 2 && context.IsWord(2, "DECLARES"u8))
        {
            ReplyWhetherKeysAreDeclared(context, context.Args[FirstArgument + 1]);
            return true;
        }

        if (context.Args.Count == FirstArgument + 1 && context.IsWord(2, "LASTID"u8) && context.MayWait && transactions.Coordinates(context.Session)
            && !context.Owns(context.Args[FirstArgument]))
        {
            transactions.Pops.AskLastId(context, context.Args[FirstArgument]);
            return true;
        }

        if (context.Args.Count != FirstArgument + 1 || !context.Session.IsShardPeer || !context.MayWait)
        {
            return false;
        }

        try
        {
            return TryAnswerCoordinator(context, context.Args[FirstArgument]);
        }
        catch (InvalidDataException)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return true;
        }
    }

    /// <summary>CLIENT ROUTED WATCHED shard link: the open transaction also depends on the keys that a link to another shard watches.</summary>
    private static void AddWatch(CommandContext context)
    {
        if (context.Session.Transaction is not { } transaction || !DecimalNumber.TryParse(context.Args[FirstArgument + 1], out long link))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        (transaction.OtherWatches ??= []).Add((Encoding.UTF8.GetString(context.Args[FirstArgument]), link));
        context.Reply.Ok();
    }

    private static void ReplyWithOwnedSlots(CommandContext context)
    {
        if (context.Cluster is { HoldsAny: false, NewestMap: { } map } cluster)
        {
            context.Reply.Integer(SlotRange.DigestOf(map.RangesOf(cluster.ShardName)));
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    /// <summary>CLIENT ROUTED DECLARES TEXT|SHA script: replies with 1 if the <see cref="DeclaredKeyProof"/> holds, and null for an unknown digest.</summary>
    private void ReplyWhetherKeysAreDeclared(CommandContext context, ReadOnlySpan<byte> script)
    {
        bool isText = context.IsWord(FirstArgument, "TEXT"u8);
        CachedScript? cached = isText ? null : scripts.Find(script);
        if (isText || cached is not null)
        {
            context.Reply.Integer(DeclaredKeyProof.Holds(context.Session.Commands, cached is null ? script : cached.Source) ? 1 : 0);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    /// <summary>CLIENT ROUTED UNCHANGED key…: replies with a time in nanoseconds for which none of the keys has changed.</summary>
    private void ReplyWithUnchangedTime(CommandContext context)
    {
        (long now, long changedAt) = (transactions.ChangeTimes.Begin(), long.MinValue);
        for (int i = FirstArgument; i < context.Args.Count; i++)
        {
            changedAt = Math.Max(changedAt, transactions.ChangeTimes.LastChangeOf(context.Database, context.Args[i]));
        }

        // One selector must allow all keys of a command, which only a check of the whole command shows.
        context.Reply.Integer(context.Session.Account is { Selectors.Count: > 0 } ? 0 : now - changedAt);
    }

    private void ReplyWithLastId(CommandContext context, AwaitRequest stream)
    {
        if (transactions.Admission.Serves(LockKind.Read, context.NowMs) && context.Owns(stream.Key.Span) && (uint)stream.Database < context.Store.DatabaseCount)
        {
            StreamReadReport.ReplyWithLastId(context, context.Store[stream.Database], stream.Key.Span);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    private bool TryAnswerCoordinator(CommandContext context, ReadOnlySpan<byte> payload)
    {
        if (context.IsWord(2, "LOCK"u8) && LockRequest.Parser.ParseInput(payload) is { Part: not null } locks)
        {
            transactions.Participant.Lock(context, locks);
        }
        else if (context.IsWord(2, "COMMIT"u8) && CommitRequest.Parser.ParseInput(payload) is { Part: not null } commit)
        {
            transactions.Participant.Commit(context, commit);
        }
        else if (context.IsWord(2, "UNLOCK"u8))
        {
            transactions.Participant.Unlock(context, RoundList.Parser.ParseInput(payload));
        }
        else if (context.IsWord(2, "ENDED"u8))
        {
            transactions.Participant.ListEnded(context, RoundList.Parser.ParseInput(payload));
        }
        else if (context.IsWord(2, "AWAIT"u8))
        {
            AwaitRequest key = AwaitRequest.Parser.ParseInput(payload);
            DataType type = key.IsSortedSet ? DataType.ZSet : DataType.List;
            transactions.Pops.Answer(context, key, key.Stream is { } stream ? new StreamReadReport(stream) : new AwaitedKeyReport(type, key.LengthMin));
        }
        else if (context.IsWord(2, "FEED"u8))
        {
            feeds.Receive(context, FeedBatch.Parser.ParseInput(payload));
        }
        else if (context.IsWord(2, "LASTOF"u8))
        {
            ReplyWithLastId(context, AwaitRequest.Parser.ParseInput(payload));
        }
        else
        {
            return false;
        }

        return true;
    }
}
