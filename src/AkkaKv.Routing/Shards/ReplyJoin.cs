using System.Buffers.Text;
using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Routing.Shards;

/// <summary>Makes one reply of those of several shards.</summary>
internal static class ReplyJoin
{
    private static readonly string[] ReasonEnds = [". Nothing was", "; nothing was", "; the command was not", ", the command was not", "\r\n"];

    /// <summary>Writes the reply.</summary>
    /// <param name="by">How.</param>
    /// <param name="replies">One whole reply of each shard.</param>
    /// <param name="places">Of <see cref="JoinBy.Values"/>: where in the request the keys stood that each shard was asked for, counted from 0.</param>
    /// <param name="changes">Whether the request changes something.</param>
    /// <param name="output">Receives it.</param>
    public static void Write(JoinBy by, IReadOnlyList<byte[]> replies, IReadOnlyList<int[]>? places, bool changes, OutputBuffer output)
    {
        var firstError = replies.FirstOrDefault(IsError);
        if (by == JoinBy.OneSucceeds)
        {
            output.Write(replies.FirstOrDefault(reply => !IsError(reply)) ?? replies[0]);
            return;
        }

        if (firstError is not null)
        {
            output.Write(changes && !replies.All(IsRefusal) ? PartlyExecuted(replies) : firstError);
            return;
        }

        switch (by)
        {
            case JoinBy.Sum:
                WriteInteger(output, replies.Sum(ReadInteger));
                break;
            case JoinBy.Minimum when replies[0][0] == ':':
                WriteInteger(output, replies.Min(ReadInteger));
                break;
            case JoinBy.Minimum:
                WriteMinima(replies, output);
                break;
            case JoinBy.Elements:
                WriteElements(replies, output);
                break;
            case JoinBy.Values:
                WriteValues(replies, places!, output);
                break;
            case JoinBy.AnyValue:
                output.Write(replies.FirstOrDefault(reply => !IsNull(reply)) ?? replies[0]);
                break;
            case JoinBy.Info:
                WriteInfo(replies, output);
                break;
            default:
                output.Write(replies[0]);
                break;
        }
    }

    private static bool IsError(byte[] reply) => reply[0] is (byte)'-' or (byte)'!';

    /// <summary>Whether a shard says that it has executed nothing.</summary>
    private static bool IsRefusal(byte[] reply) =>
        IsError(reply) && !reply.AsSpan().StartsWith("-UNKNOWNOUTCOME"u8) && !reply.AsSpan().StartsWith("-MISCONF The command was executed"u8);

    /// <summary>The error for a change that took effect at a shard, or may have. It quotes a refusal without the sentence that nothing was executed.</summary>
    private static byte[] PartlyExecuted(IReadOnlyList<byte[]> replies)
    {
        if (replies.FirstOrDefault(IsRefusal) is not { } refusal)
            return replies.First(IsError);
        var reason = Encoding.UTF8.GetString(refusal.AsSpan(1)).Split(ReasonEnds, StringSplitOptions.None)[0];
        return Encoding.UTF8.GetBytes($"-UNKNOWNOUTCOME The command may have taken effect at some shards, but one refused its part: {reason}\r\n");
    }

    private static bool IsNull(byte[] reply) => reply[0] == '_' || reply.AsSpan().StartsWith("$-1"u8);

    private static long ReadInteger(byte[] reply) => Utf8Parser.TryParse(reply.AsSpan(1), out long number, out _) ? number : 0;

    private static void WriteInteger(OutputBuffer output, long number) => output.Write(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $":{number}\r\n")));

    private static void WriteMinima(IReadOnlyList<byte[]> replies, OutputBuffer output)
    {
        var numbers = replies.Select(reply => Elements(reply).Select(element => ReadInteger(reply[element])).ToArray()).ToArray();
        WriteHeader(output, numbers[0].Length);
        for (var i = 0; i < numbers[0].Length; i++)
            WriteInteger(output, numbers.Min(row => row[i]));
    }

    private static void WriteElements(IReadOnlyList<byte[]> replies, OutputBuffer output)
    {
        var elements = replies.Select(Elements).ToArray();
        WriteHeader(output, elements.Sum(row => row.Count));
        for (var i = 0; i < replies.Count; i++)
        {
            if (elements[i].Count > 0)
                output.Write(replies[i].AsSpan(elements[i][0].Start.Value));
        }
    }

    private static void WriteValues(IReadOnlyList<byte[]> replies, IReadOnlyList<int[]> places, OutputBuffer output)
    {
        var ordered = new (int Reply, Range Element)[places.Sum(row => row.Length)];
        for (var i = 0; i < replies.Count; i++)
        {
            var elements = Elements(replies[i]);
            for (var j = 0; j < places[i].Length; j++)
                ordered[places[i][j]] = (i, elements[j]);
        }

        WriteHeader(output, ordered.Length);
        foreach (var (reply, element) in ordered)
            output.Write(replies[reply].AsSpan(element));
    }

    /// <summary>Where the elements of an array stand in its reply.</summary>
    private static List<Range> Elements(byte[] reply)
    {
        var position = reply.AsSpan().IndexOf((byte)'\n') + 1;
        var elements = new List<Range>();
        var scanner = new ReplyScanner();
        while (position < reply.Length)
        {
            var start = position;
            if (scanner.Scan(reply, ref position) != ParseStatus.Ok)
                throw new FormatException("A shard's array ends in the middle of an element.");
            elements.Add(start..position);
        }

        return elements;
    }

    private static void WriteHeader(OutputBuffer output, int count) => output.Write(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"*{count}\r\n")));

    /// <summary>INFO is a string, in RESP3 with the word txt before it.</summary>
    private static void WriteInfo(IReadOnlyList<byte[]> replies, OutputBuffer output)
    {
        var isVerbatim = replies[0][0] == '=';
        var texts = replies.Select(reply =>
        {
            var start = reply.AsSpan().IndexOf((byte)'\n') + (isVerbatim ? 5 : 1);
            return Encoding.UTF8.GetString(reply, start, reply.Length - start - 2);
        });
        var joined = Encoding.UTF8.GetBytes((isVerbatim ? "txt:" : "") + InfoSum.Of([.. texts]));
        output.Write(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{(char)replies[0][0]}{joined.Length}\r\n")));
        output.Write(joined);
        output.Write("\r\n"u8);
    }
}
