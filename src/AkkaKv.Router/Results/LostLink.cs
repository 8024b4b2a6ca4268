using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Results;

/// <summary>
/// The unanswered requests of a <see cref="RecordedLink"/> that has ended with a write in flight. They count as in flight until a master has told their
/// outcomes, so their clients' later requests to the shard wait.
/// </summary>
internal sealed class LostLink(MasterConnection connection, RecordedLink link)
{
    private readonly List<(long Number, AwaitedRequest Request)> _requests = [];

    public long Id => link.Id;

    public long Registration => link.Registration;

    public long LostAtMs { get; } = connection.Shard.Loop.NowMs;

    /// <summary>The connection on which the question is waiting for its answer.</summary>
    public MasterConnection? AskedOn { get; set; }

    public bool IsEmpty => _requests.Count == 0;

    public void Add(long number, AwaitedRequest request)
    {
        if (!request.Receiver.IsRemoved)
        {
            _requests.Add((number, request));
        }
    }

    /// <summary>Leaves all outcomes unknown.</summary>
    public void GiveUp() => _requests.ForEach(lost => lost.Request.Receiver.OnLost(lost.Request));

    /// <summary>Passes on the stored replies, and marks the writes after them as having had no effect.</summary>
    /// <param name="first">The number of the first stored reply.</param>
    /// <param name="replies">The stored replies, as <see cref="RecordedReplies"/>.</param>
    public void Resolve(long first, ReadOnlySpan<byte> replies)
    {
        var (next, last) = (first, first + RecordedReplies.Count(replies) - 1);
        foreach (var (number, request) in _requests)
        {
            ReadOnlySpan<byte> stored = default;
            while (next <= Math.Min(number, last))
            {
                RecordedReplies.TryTake(ref replies, out var taken);
                stored = next++ == number ? taken : default;
            }

            var client = request.Receiver;
            if (FindReply(stored) is { IsEmpty: false } reply)
            {
                client.ClearReply(request);
                var error = connection.Errors.Classify(ref reply);
                client.OnReply(connection, request, reply, isComplete: true, error);
            }
            else
            {
                request.HadNoEffect = number > last && link.RulesOut(number, request);
                client.OnLost(request);
            }
        }
    }

    /// <summary>The reply in what a request has added to its connection's output, which may include push messages. Empty if there is none.</summary>
    private static ReadOnlySpan<byte> FindReply(ReadOnlySpan<byte> output)
    {
        var scanner = new ReplyScanner();
        for (var (start, end) = (0, 0); scanner.Scan(output, ref end) == ParseStatus.Ok; start = end)
        {
            if (output[start] != '>')
            {
                return output[start..end];
            }
        }

        return default;
    }
}
