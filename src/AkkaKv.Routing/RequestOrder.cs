using System.Collections.Frozen;
using System.Text;

namespace AkkaKv.Routing;

/// <summary>
/// Which requests may be sent to the next master without changing the order of a pipeline. A request is overtaken when a later write of its client has or may have taken effect, and is then
/// answered with an error. Keys do not matter: after <c>GET data</c>, <c>DEL lock</c>, a repeated GET could see what the lock's next holder wrote.
/// </summary>
internal static class RequestOrder
{
    /// <summary>Commands that read data, besides <see cref="ReadingCommands"/>.</summary>
    private static readonly FrozenSet<string> OtherReads = SetOf("eval_ro evalsha_ro fcall_ro memory object pfcount xinfo xread");

    /// <summary>Commands that neither read nor write keys.</summary>
    private static readonly FrozenSet<string> WithoutData = SetOf(
        "asking client cluster command config discard echo info lastsave latency ping pubsub quit readonly readwrite role slowlog time unwatch wait waitaof watch");

    private static readonly byte[][] CodesOfNotExecuted =
    [
        .. "CLUSTERDOWN CROSSSLOT EXECABORT LOADING MASTERDOWN MOVED NOREPLICAS NOSCRIPT READONLY TRYAGAIN".Split(' ').Select(code => Encoding.ASCII.GetBytes($"-{code} ")),
    ];

    private static readonly byte[] Overtaken = RouterErrors.Overtaken.ToArray();

    /// <summary>Whether the command reads data and changes none.</summary>
    public static bool Reads(string command) => ReadingCommands.Names.Contains(command) || OtherReads.Contains(command);

    /// <summary>Whether the command may change data or publish. Unknown commands may.</summary>
    public static bool MayWrite(string command) => !Reads(command) && !WithoutData.Contains(command);

    /// <summary>Whether an error says that no part of its request was executed.</summary>
    public static bool SaysNotExecuted(ReadOnlySpan<byte> error)
    {
        foreach (var code in CodesOfNotExecuted)
        {
            if (error.StartsWith(code))
                return true;
        }

        return false;
    }

    /// <summary>Replaces the requests among the first <paramref name="count"/> entries by answers. Those that only concern the session stay, because later requests rely on them.</summary>
    public static Queue<Parked> FailOvertaken(Queue<Parked> waiting, int count)
    {
        if (count == 0)
            return waiting;
        var result = new Queue<Parked>(waiting.Count);
        var isInTransaction = false;
        foreach (var parked in waiting)
        {
            if (count-- <= 0 || parked.Request is not { } request)
            {
                result.Enqueue(parked);
                continue;
            }

            var kind = RequestKinds.Of(request.View);
            isInTransaction = kind == RequestKind.Multi || (isInTransaction && kind is not (RequestKind.Execute or RequestKind.Reset));
            if (!isInTransaction && (kind is RequestKind.AskId or RequestKind.Wait || SessionMemory.IsRemembered(kind)))
                result.Enqueue(parked);
            else if (!parked.IsAnswered)
                result.Enqueue(new Parked(null, isInTransaction ? RoutedTransaction.AnswerOfFailed(kind, isResp3: false) : Overtaken, parked.Since));
            isInTransaction &= kind != RequestKind.Discard;
        }

        return result;
    }

    private static FrozenSet<string> SetOf(string names) => names.Split(' ').ToFrozenSet(StringComparer.OrdinalIgnoreCase);
}
