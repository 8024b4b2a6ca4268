using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>The CLIENT ROUTED subcommands with which a trusted router uses the shard's <see cref="RouterResults"/>.</summary>
internal sealed class RouterResultCommands(RouterResults results, CrossShardTransactions transactions)
{
    private const int FirstArgument = 3;
    private const int EndedLinksMax = 10_000;

    /// <summary>Whether the router should send REGISTER on this connection: it holds no registration, or has results of ended links to release.</summary>
    public bool WantsRegister(ClientSession session) => session.Link is { } link && results.IsOn
        && (link.Held is not { } held || results.Find(held.Id) != held || results.FindEndedLinks(held).Any());

    /// <summary>
    /// CLIENT ROUTED REGISTER registration [link]…: keeps a registration alive while this connection is open, and releases the results of the given links.
    /// If it is not known, a new one is made. Replies with the registration and its ended links, or with null if this node cannot register a router now.
    /// </summary>
    /// <remarks>A router learns of a new registration only when a majority has it, so every successor knows it.</remarks>
    public void Register(CommandContext context)
    {
        if (!context.TryReadInteger(FirstArgument, out long id))
        {
            return;
        }

        // Only a master that leads its quorum knows whether a loss was accepted since the registration.
        bool mayRecord = MayRecord(context);
        if (context.Session.Link is not { } link || !results.LeadsQuorum
            || (results.Find(id) ?? (mayRecord && results.IsOn ? Offer(link) : null)) is not { } registration)
        {
            context.Reply.NullBulk();
            return;
        }

        if (registration.Id != id)
        {
            AwaitMajority(context.Session);
        }

        (link.Held, registration.Holder) = (registration, context.Session);
        for (int i = FirstArgument + 1; i < context.Args.Count && mayRecord; i++)
        {
            if (DecimalNumber.TryParse(context.Args[i], out long ended) && registration.Links.ContainsKey(ended))
            {
                results.Release(registration, ended);
            }
        }

        long[] numbers = [registration.Id, .. results.FindEndedLinks(registration).Take(mayRecord ? EndedLinksMax : 0)];
        context.Reply.Array(numbers.Length);
        Array.ForEach(numbers, number => context.Reply.Integer(number));
    }

    /// <summary>
    /// CLIENT ROUTED OUTCOME registration link: closes a link for good, and replies with the number of its first stored result and with all of them. Later
    /// requests of the link have had no effect. The reply is null if the outcomes are unknown.
    /// </summary>
    public void Outcome(CommandContext context)
    {
        if (!context.TryReadInteger(FirstArgument, out long id) || !context.TryReadInteger(FirstArgument + 1, out long link))
        {
            return;
        }

        if (!MayRecord(context))
        {
            context.Reply.Error("TRYAGAIN This node is not a master that takes writes"u8);
            return;
        }

        if (transactions.IsCommitting(link))
        {
            context.Reply.Error("TRYAGAIN Other shards are still executing a request of this link"u8);
            return;
        }

        if (results.Find(id) is not { } registration)
        {
            context.Reply.NullBulk();
            return;
        }

        // The answer holds only once a majority has the stream up to here.
        results.Close(link);
        AwaitMajority(context.Session);
        ReplyLog? log = registration.Links.GetValueOrDefault(link);
        context.Reply.Array(2);
        context.Reply.Integer(log?.First ?? 0);
        context.Reply.Bulk(log is null ? [] : log.Bytes);
    }

    private static void AwaitMajority(ClientSession session) =>
        (session.HasTouchedData, session.HasRunDataCommand, session.RevealedOffset) = (true, true, long.MaxValue);

    /// <summary>A new registration, or the one of an earlier attempt that no majority has confirmed in time.</summary>
    private RouterRegistration Offer(RouterLink link) => (link.Held is { } held ? results.Find(held.Id) : null) ?? results.Register();

    private bool MayRecord(CommandContext context) => !context.IsInScript && results.MayRecord(context.NowMs);
}
