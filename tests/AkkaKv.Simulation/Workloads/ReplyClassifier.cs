using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads;

/// <summary>Classifies replies according to docs/internals/correctness.md and docs/reference/router.md, and compares them.</summary>
internal static class ReplyClassifier
{
    public const string NoFunction = "ERR Function not found";

    private const int PendingIdleColumn = 2;

    private static readonly string[] Refusals =
        ["TRYAGAIN ", "NOQUORUM ", "READONLY ", "NOREPLICAS ", "LOADING ", "MISCONF ", "CLUSTERDOWN ", "MASTERDOWN ", "OOM ", "BUSY ", "EXECABORT ",
            "UNBLOCKED force ", "NOSCRIPT ", NoFunction];

    /// <summary>
    /// Classifies a request's outcome from the replies to its commands. An error that is not a known refusal or unknown-outcome error is treated as the
    /// command's result, so that the workload's checker reports it.
    /// </summary>
    public static RequestOutcome Judge(WorkloadRequest request, RespValue?[] replies, bool isDirect)
    {
        var last = replies[^1];
        if (request.Name != "EXEC")
        {
            return Judge(last, isDirect);
        }

        var queued = replies[(Array.FindIndex(request.Commands, command => command[0] == "MULTI") + 1)..^1];
        if (queued.FirstOrDefault(reply => reply is { IsError: false, Text: not "QUEUED" }) is { } result)
        {
            throw new InvariantViolation("transactions", $"{request}: a command was executed outside of its transaction and answered {Show(result)}");
        }

        if (last is { IsNull: true } && (request.FollowsWatch || request.Commands[0][0] == "WATCH"))
        {
            return RequestOutcome.Refused;
        }

        if (IsError(last, "ERR EXEC without MULTI") && replies[..^1].All(reply => Judge(reply, isDirect) == RequestOutcome.Refused))
        {
            return RequestOutcome.Refused;
        }

        return Judge(last, isDirect);
    }

    /// <summary>Whether an error says that the request was not executed, and may be sent again.</summary>
    public static bool IsRefusal(string error) => Refusals.Any(prefix => error.StartsWith(prefix, StringComparison.Ordinal));

    public static bool IsError(RespValue? reply, string prefix) => reply is { IsError: true } && reply.Text.StartsWith(prefix, StringComparison.Ordinal);

    /// <summary>
    /// Compares two replies to a command, ignoring what may differ between nodes: the order of set members and hash fields, and XPENDING's idle times.
    /// </summary>
    public static bool AreSame(string command, RespValue left, RespValue right) => command switch
    {
        _ when left.Kind != right.Kind || left.Items.Count != right.Items.Count => false,
        _ when left.Items.Count == 0 => AreEqual(left, right),
        "SMEMBERS" => left.Items.Select(item => item.Text).ToHashSet().SetEquals(right.Items.Select(item => item.Text)),
        "HGETALL" => Fields(left).ToHashSet().SetEquals(Fields(right)),
        "XPENDING" => left.Items.Zip(right.Items).All(rows => WithoutIdleTime(rows.First).SequenceEqual(WithoutIdleTime(rows.Second))),
        _ => AreEqual(left, right),
    };

    public static string Show(RespValue reply) => Shorten(reply.ToString(), 300);

    public static string Shorten(string text, int lengthMax) =>
        (text.Length <= lengthMax ? text : $"{text[..(lengthMax / 2)]}...({text.Length} characters)...{text[^(lengthMax / 4)..]}").ReplaceLineEndings(" ");

    private static RequestOutcome Judge(RespValue? reply, bool isDirect)
    {
        if (reply is null || IsError(reply, "UNKNOWNOUTCOME ") || IsError(reply, "MISCONF The command was executed"))
        {
            return RequestOutcome.Unknown;
        }

        // Treat an error about a non-local key as a refusal. Each workload script uses a single hash slot, so the error occurs at the script's
        // first command, before any write.
        if (IsError(reply, "ERR Script attempted to access a non local key"))
        {
            return RequestOutcome.Refused;
        }

        if (!reply.IsError || !(IsRefusal(reply.Text) || (isDirect && IsError(reply, "MOVED "))))
        {
            return RequestOutcome.Executed;
        }

        // A refusal inside a script leaves the outcome unknown, because the script's earlier writes are not rolled back.
        return reply.Text.Contains(" script: ", StringComparison.Ordinal) ? RequestOutcome.Unknown : RequestOutcome.Refused;
    }

    private static bool AreEqual(RespValue left, RespValue right)
    {
        if (left.Kind != right.Kind || left.Integer != right.Integer || left.Items.Count != right.Items.Count
            || !left.Bytes.AsSpan().SequenceEqual(right.Bytes))
        {
            return false;
        }

        for (var index = 0; index < left.Items.Count; index++)
        {
            if (!AreEqual(left[index], right[index]))
            {
                return false;
            }
        }
        return true;
    }

    private static IEnumerable<(string, string)> Fields(RespValue hash) => hash.Items.Chunk(2).Select(pair => (pair[0].Text, pair[^1].Text));

    private static IEnumerable<string> WithoutIdleTime(RespValue row) => row.Items.Where((_, column) => column != PendingIdleColumn).Select(item => item.Text);
}
