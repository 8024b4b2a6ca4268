using System.Buffers.Text;
using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Merging;

/// <summary>Merges the replies of several shards into one.</summary>
internal static class ReplyMerge
{
    /// <summary>The number of entries that SLOWLOG GET returns without a count.</summary>
    private const int SlowLogDefault = 10;

    private static readonly string[] ReasonEnds = [". Nothing was", "; nothing was", "; the command was not", ", the command was not", "\r\n"];

    /// <summary>Writes the merged reply to a request that was split over several shards, all of which have replied.</summary>
    /// <param name="request">The client request whose per-shard sub-requests have all been answered.</param>
    /// <param name="arguments">The arguments of the client's request.</param>
    /// <param name="shardCount">How many shards have slots.</param>
    /// <param name="output">Receives the merged reply.</param>
    /// <param name="isPartlyExecuted">Whether one shard has refused a write that another may have made.</param>
    public static void Write(RoutedRequest request, in RequestArguments arguments, int shardCount, ByteBuffer output, out bool isPartlyExecuted)
    {
        var (parts, by) = (request.Details!.Parts!, request.Command.Rule.Merge);
        isPartlyExecuted = false;
        if (by == ReplyMergeMode.OneSucceeds && !parts.TrueForAll(IsError))
        {
            parts = parts.FindAll(part => !IsError(part));
        }

        if (request.Command.Rule.IgnoresNotFound && !parts.TrueForAll(IsNotFound))
        {
            parts = parts.FindAll(part => !IsNotFound(part));
        }

        if (by == ReplyMergeMode.IndexInfo && parts.Find(IsNotFound)?.Reply is { } unknown && !parts.TrueForAll(IsError))
        {
            // Keep the usual "Unknown index name" prefix. A client that recognises the error then sends FT.CREATE, which creates the search index on the shards
            // that lack it.
            output.Write([.. unknown.Span[..^2], .. " at some shards only; repeat the command that created or dropped it through the router\r\n"u8]);
            return;
        }

        if (parts.Find(IsError) is { } failed)
        {
            isPartlyExecuted = request.Command.MayWrite && parts.Exists(IsRefusal) && !parts.TrueForAll(IsRefusal);
            output.Write(isPartlyExecuted ? PartlyExecuted(parts.Find(IsRefusal)!.Reply) : failed.Reply.Span);
            return;
        }

        var replies = parts.ConvertAll(part => part.Reply);
        switch (by, (char)replies[0].Span[0])
        {
            case (ReplyMergeMode.Sum or ReplyMergeMode.OneSucceeds, ':'):
                WriteHeader(output, ':', replies.Sum(reply => ReadInteger(reply.Span)));
                break;
            case (ReplyMergeMode.Minimum, ':'):
                WriteHeader(output, ':', replies.Min(reply => ReadInteger(reply.Span)));
                break;
            case (ReplyMergeMode.Minimum, '*'):
                WriteMinima(replies, output);
                break;
            case (ReplyMergeMode.Elements, '*') when parts.Count > 1 && request.Command.Name == "keys":
                // A slot's keys are in two replies if it has changed its owner between them.
                WriteArray([.. replies.SelectMany(Slices).DistinctBy(key => key.ToArray(), ByteKeyComparer.Instance)], output);
                break;
            case (ReplyMergeMode.Elements, '*'):
                WriteArray([.. replies.SelectMany(Slices)], output);
                break;
            case (ReplyMergeMode.CommonElements, '*' or '~'):
                WriteCommonElements(replies, output);
                break;
            case (ReplyMergeMode.IndexInfo, '*' or '%'):
                IndexInfoMerge.Write(replies, output);
                break;
            case (ReplyMergeMode.Values, '*'):
                WriteArray([.. parts.SelectMany(part => part.Details!.KeyIndexes!.Zip(Slices(part.Reply))).OrderBy(value => value.First)
                    .Select(value => value.Second)], output);
                break;
            case (ReplyMergeMode.SlowLog, '*'):
                var count = arguments.Count > 2 && DecimalNumber.TryParse(arguments[2], out long asked) ? asked : SlowLogDefault;
                WriteArray([.. replies.SelectMany(Slices).OrderByDescending(TimeOfSlowEntry).Take(count is < 0 or > int.MaxValue ? int.MaxValue : (int)count)],
                    output);
                break;
            case (ReplyMergeMode.AnyValue, _):
                var values = replies.FindAll(reply => reply.Span is not ([(byte)'_', ..] or [_, (byte)'-', ..]));
                output.Write(values.Count == 0 ? replies[0].Span : values[(int)((ulong)request.ArrivedAtNanoseconds / 1000 % (ulong)values.Count)].Span);
                break;
            case (ReplyMergeMode.Info, '$' or '='):
                var missing = shardCount - parts.Count(part => part.ShardRoute?.Shard.HasSlots != false);
                var masters = parts.ConvertAll<HostPort?>(part => part.ShardRoute?.Shard.Master is { } master ? new HostPort(master.Host, master.Port) : null);
                var info = InfoReplyMerger.Of(replies.ConvertAll(ReadText), masters);
                WriteText(replies[0], info + (missing > 0 ? $"\r\n# Router\r\nshards_missing:{missing}\r\n" : ""), output);
                break;
            case (ReplyMergeMode.Clients, '$' or '='):
                WriteText(replies[0], ListClients(replies), output);
                break;
            default:
                output.Write(replies[0].Span);
                break;
        }
    }

    /// <summary>The byte ranges of an array reply's elements.</summary>
    public static List<Range> Elements(ReadOnlySpan<byte> reply)
    {
        var position = reply.IndexOf((byte)'\n') + 1;
        var elements = new List<Range>();
        var scanner = new ReplyScanner();
        for (var start = position; position < reply.Length && scanner.Scan(reply, ref position) == ParseStatus.Ok; start = position)
        {
            elements.Add(start..position);
        }

        return elements;
    }

    /// <summary>The elements of an array or a set, or the keys and values of a map.</summary>
    public static List<ReadOnlyMemory<byte>> Slices(ByteBuffer reply) =>
        Elements(reply.Span).ConvertAll(range => (ReadOnlyMemory<byte>)reply.Array.AsMemory(range));

    /// <summary>Returns an error reply's text without the sentence in it that tells the client that nothing was executed.</summary>
    public static string ReasonOf(ReadOnlySpan<byte> error) => Encoding.UTF8.GetString(error[1..]).Split(ReasonEnds, StringSplitOptions.None)[0];

    private static bool IsError(RoutedRequest part) => RouterErrors.IsError(part.Reply.Span);

    private static bool IsNotFound(RoutedRequest part) => part.Error == ErrorKind.NotFound;

    /// <summary>Whether a shard's reply is an error that guarantees that the shard did not execute the command.</summary>
    private static bool IsRefusal(RoutedRequest part) => IsError(part) && !part.Error.HidesReply();

    /// <summary>
    /// Builds the error for a request that changed data at some shard, or may have. It quotes a shard's error, but omits that error's sentence that nothing was
    /// executed.
    /// </summary>
    private static ReadOnlySpan<byte> PartlyExecuted(ByteBuffer refusal) =>
        Encoding.UTF8.GetBytes($"-UNKNOWNOUTCOME The command may have taken effect at some shards, but one refused its part: {ReasonOf(refusal.Span)}\r\n");

    private static long ReadInteger(ReadOnlySpan<byte> reply) => Utf8Parser.TryParse(reply[1..], out long number, out _) ? number : 0;

    private static long TimeOfSlowEntry(ReadOnlyMemory<byte> entry) => Elements(entry.Span) is [_, var time, ..] ? ReadInteger(entry.Span[time]) : 0;

    private static void WriteHeader(ByteBuffer output, char type, long number) =>
        output.Write(Encoding.ASCII.GetBytes($"{type}{RouterRequestBuilder.Number(number)}\r\n"));

    private static void WriteArray(List<ReadOnlyMemory<byte>> elements, ByteBuffer output)
    {
        WriteHeader(output, '*', elements.Count);
        elements.ForEach(element => output.Write(element.Span));
    }

    /// <summary>
    /// Merges FT._LIST replies by keeping only the search indexes that all shards have. If an FT.CREATE reached only some shards, a client then sees the index
    /// as missing and creates it again, which completes it.
    /// </summary>
    private static void WriteCommonElements(List<ByteBuffer> replies, ByteBuffer output)
    {
        var common = replies.Select(reply => Slices(reply).Select(element => Encoding.Latin1.GetString(element.Span)))
            .Aggregate((all, next) => [.. all.Intersect(next)]).ToList();
        WriteHeader(output, (char)replies[0].Span[0], common.Count);
        common.ForEach(element => output.Write(Encoding.Latin1.GetBytes(element)));
    }

    private static void WriteMinima(List<ByteBuffer> replies, ByteBuffer output)
    {
        var numbers = replies.ConvertAll(reply => Slices(reply).ConvertAll(element => ReadInteger(element.Span)));
        WriteHeader(output, '*', numbers[0].Count);
        for (var i = 0; i < numbers[0].Count; i++)
        {
            WriteHeader(output, ':', numbers.Min(row => row[i]));
        }
    }

    /// <summary>
    /// Merges the shards' CLIENT LIST replies. A blocked client appears both at the shard where it is blocked and at the shard where it logged in; keep the
    /// line that shows it as blocked, which has more detail.
    /// </summary>
    private static string ListClients(List<ByteBuffer> replies) => string.Concat(replies
        .SelectMany(reply => ReadText(reply).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        .Select(line => (Line: line, Fields: line.Split(' ')))
        .OrderByDescending(client =>
            Array.Find(client.Fields, field => field.StartsWith("flags=", StringComparison.Ordinal))?.Contains('b', StringComparison.Ordinal))
        .DistinctBy(client => string.Join(' ', client.Fields.Take(3)))
        .OrderBy(client => client.Fields[0].Length).ThenBy(client => client.Fields[0], StringComparer.Ordinal)
        .Select(client => client.Line + "\n"));

    /// <summary>A RESP3 verbatim string starts with <c>txt:</c>.</summary>
    private static string ReadText(ByteBuffer reply) =>
        Encoding.Latin1.GetString(reply.Span[(reply.Span.IndexOf((byte)'\n') + (reply.Span[0] == '=' ? 5 : 1))..^2]);

    private static void WriteText(ByteBuffer model, string text, ByteBuffer output)
    {
        var bytes = Encoding.Latin1.GetBytes(model.Span[0] == '=' ? "txt:" + text : text);
        WriteHeader(output, (char)model.Span[0], bytes.Length);
        output.Write(bytes);
        output.Write("\r\n"u8);
    }
}
