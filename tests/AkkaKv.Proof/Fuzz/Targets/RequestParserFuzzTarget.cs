using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>Fuzzes the RESP request parser. However the bytes are split, the same requests and the same error must come out.</summary>
internal sealed class RequestParserFuzzTarget : IFuzzTarget
{
    public const string TargetName = "resp";

    /// <summary>Fuzz inputs up to this length are split at every byte position. Longer inputs are split at only some positions.</summary>
    private const int EverySplitMax = 96;

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => ["*", "$", "\r\n", "*1\r\n", "$4\r\nPING\r\n", "\"", "'", "\\x41", " ", "\0", "*-1\r\n", "$-1\r\n"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        var text = new StringBuilder();
        for (int requests = random.Next(1, 4); requests > 0; requests--)
        {
            if (random.Next(5) == 0)
            {
                text.Append("set key ").Append(random.Next(2) == 0 ? "\"a \\n\\x01 b\"" : "'it\\'s'").Append(random.Next(2) == 0 ? "\r\n" : "\n");
                continue;
            }
            int arguments = random.Next(0, 5);
            text.Append(CultureInfo.InvariantCulture, $"*{arguments}\r\n");
            for (int i = 0; i < arguments; i++)
            {
                int length = random.Next(0, 12);
                text.Append(CultureInfo.InvariantCulture, $"${length}\r\n").Append((char)random.Next(256), length).Append("\r\n");
            }
        }
        return Encoding.Latin1.GetBytes(text.ToString());
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        foreach (bool unauthenticated in (bool[])[false, true])
        {
            string whole = Parse(input, [input.Length], unauthenticated);
            foreach (int[] ends in Segmentations(input.Length))
            {
                string parts = Parse(input, ends, unauthenticated);
                if (parts != whole)
                {
                    throw new FuzzFindingException($"whole: {whole}\nin parts ending at {string.Join(",", ends)}: {parts}");
                }
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private static IEnumerable<int[]> Segmentations(int length)
    {
        int step = Math.Max(1, length / EverySplitMax);
        for (int split = 1; split < length; split += step)
        {
            yield return [split, length];
        }

        yield return [.. Enumerable.Range(1, length)];
    }

    /// <summary>
    /// Feeds the input to the request parser in chunks that end at the given offsets, and describes the results. Unconsumed bytes stay at the front of the
    /// buffer, as they do in the server.
    /// </summary>
    private static string Parse(byte[] input, int[] ends, bool unauthenticated)
    {
        var parser = new RequestParser { Unauthenticated = unauthenticated };
        var batch = new RequestBatch();
        var seen = new StringBuilder();
        byte[] buffer = new byte[input.Length];
        int held = 0, fed = 0;
        for (int next = 0; next < ends.Length; next++)
        {
            int end = ends[next];
            input.AsSpan(fed, end - fed).CopyTo(buffer.AsSpan(held));
            held += end - fed;
            fed = end;
            ParseStatus status = parser.Parse(buffer, 0, held, batch, out int consumed);
            if (consumed < 0 || consumed > held)
            {
                throw new FuzzFindingException($"used {consumed} of {held} bytes");
            }

            for (int i = 0; i < batch.Count; i++)
            {
                RequestArguments request = batch[i];
                seen.Append('[');
                for (int a = 0; a < request.Count; a++)
                {
                    seen.Append(Encoding.Latin1.GetString(request[a])).Append('|');
                }

                seen.Append(']');
            }

            // As in the server, a request that exceeds a limit before the login is parsed again once the earlier ones have run.
            bool parsesAgain = status == ParseStatus.Error && parser.IsErrorOfUnauthenticated && batch.Count > 0;
            next -= parsesAgain ? 1 : 0;
            batch.Clear();
            if (status == ParseStatus.Error && !parsesAgain)
            {
                return seen.Append('!').Append(parser.ErrorMessage).ToString();
            }

            buffer.AsSpan(consumed, held - consumed).CopyTo(buffer);
            held -= consumed;
        }
        return seen.ToString();
    }
}
