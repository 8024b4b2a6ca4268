using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Protocol;

/// <summary>Tests the parsing of long request arguments that are received into separate memory instead of the connection's input buffer.</summary>
public sealed unsafe class OutOfBufferArgumentTests : IDisposable
{
    private readonly List<nint> _memory = [];

    [Fact]
    public void Requests_are_the_same_wherever_their_long_arguments_are_received()
    {
        var random = new Random(19);
        for (int round = 0; round < 300; round++)
        {
            List<string> expected = [];
            var input = new StringBuilder();
            for (int request = random.Next(1, 5); request > 0; request--)
            {
                string[] arguments = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => Text(random))];
                expected.Add(string.Join('|', arguments));
                input.Append($"*{arguments.Length}\r\n").AppendJoin("", arguments.Select(argument => $"${argument.Length}\r\n{argument}\r\n"));
            }

            Assert.Equal(expected, Receive(Encoding.Latin1.GetBytes(input.ToString()), random));
        }
    }

    public void Dispose() => _memory.ForEach(static memory => NativeMemory.Free((void*)memory));

    private static string Text(Random random) => new((char)random.Next('a', 'z' + 1), random.Next(4) == 0 ? random.Next(200) : random.Next(5));

    /// <summary>
    /// Parses the input as if it arrived on a connection in random fragments. Some partly received arguments are completed, including their CRLF, in memory
    /// outside the input buffer.
    /// </summary>
    private List<string> Receive(byte[] input, Random random)
    {
        List<string> requests = [];
        var parser = new RequestParser();
        var batch = new RequestBatch();
        byte[] buffer = new byte[input.Length];
        int arrived = 0, start = 0, end = 0;
        while (arrived < input.Length)
        {
            int piece = random.Next(1, Math.Min(input.Length - arrived, 60) + 1);
            input.AsSpan(arrived, piece).CopyTo(buffer.AsSpan(end));
            arrived += piece;
            end += piece;
            Parse();
            if (!parser.MayUseExternalBuffer || random.Next(2) == 0)
            {
                continue;
            }

            int from = start + parser.AwaitedOffset;
            int length = parser.AwaitedLength + 2;
            int there = end - from;
            byte* memory = (byte*)NativeMemory.Alloc((nuint)length);
            _memory.Add((nint)memory);
            buffer.AsSpan(from, there).CopyTo(new Span<byte>(memory, length));
            input.AsSpan(arrived, length - there).CopyTo(new Span<byte>(memory + there, length - there));
            arrived += length - there;
            end = from;
            parser.SetExternalArgument((nint)memory);
            Parse();
        }

        return requests;

        void Parse()
        {
            batch.Clear();
            Assert.NotEqual(ParseStatus.Error, parser.Parse(buffer, start, end, batch, out start));
            for (int i = 0; i < batch.Count; i++)
            {
                RequestArguments request = batch[i];
                string text = string.Join('|', Enumerable.Range(0, request.Count).Select(index => Encoding.Latin1.GetString(batch[i][index])));
                Assert.Equal(text,
                    string.Join(
                        '|', Enumerable.Range(0, request.Count).Select(index => Encoding.Latin1.GetString(new OwnedRequestArguments(batch[i]).View[index]))));
                requests.Add(text);
            }
        }
    }
}
