using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace AkkaKv.Benchmarks.Load;

/// <summary>The requests that a connection sends at once. They are encoded once; before each send only the digits of their keys are overwritten.</summary>
internal sealed class RequestBatch
{
    private const string Placeholder = "#00000000000";

    private static readonly uint[] FourDigits =
        [.. Enumerable.Range(0, 10_000).Select(number => BitConverter.ToUInt32(Encoding.ASCII.GetBytes($"{number:D4}")))];

    private readonly byte[] _bytes;
    private readonly int[] _offsets;
    private readonly int _keys;

    /// <param name="request">
    /// The request as space-separated words. Each # becomes a number of twelve digits. A semicolon separates commands that count as one request.
    /// </param>
    /// <param name="pipeline">The number of requests in the batch.</param>
    /// <param name="keys">Exclusive upper bound of the random key numbers. With 0 each request uses its own sequence number, which fills a data set.</param>
    public RequestBatch(string request, int pipeline, int keys)
    {
        var commands = request.Replace("#", Placeholder, StringComparison.Ordinal).Split(';');
        var encoded = string.Concat(commands.Select(command => Encode(command.Split(' '))));
        (Pipeline, Replies, _keys) = (pipeline, pipeline * commands.Length, keys);
        _bytes = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(encoded, pipeline)));
        var offsets = new List<int>();
        for (var at = 0; (at = Array.IndexOf(_bytes, (byte)'#', at)) >= 0; at++)
        {
            offsets.Add(at);
        }

        _offsets = [.. offsets];
    }

    public int Pipeline { get; }

    public int Replies { get; }

    /// <summary>
    /// Returns the encoded batch that starts at the given request number. The bytes depend only on that number, so all connections can share one buffer.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ReadOnlySpan<byte> From(long first)
    {
        var perRequest = _offsets.Length / Pipeline;
        for (var i = 0; i < _offsets.Length; i++)
        {
            var number = _keys == 0 ? (uint)(first + (i / perRequest)) : Draw((ulong)((first * perRequest) + i));
            var digits = MemoryMarshal.Cast<byte, uint>(_bytes.AsSpan(_offsets[i], Placeholder.Length));
            (digits[0], digits[1], digits[2]) = (FourDigits[number / 100_000_000], FourDigits[number / 10_000 % 10_000], FourDigits[number % 10_000]);
        }

        return _bytes;
    }

    private static string Encode(string[] words) => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}";

    /// <summary>Draws a key number with SplitMix64, scaled to the key space.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private uint Draw(ulong index)
    {
        var bits = index * 0x9E3779B97F4A7C15;
        bits = (bits ^ (bits >> 30)) * 0xBF58476D1CE4E5B9;
        bits = (bits ^ (bits >> 27)) * 0x94D049BB133111EB;
        return (uint)(((bits >> 32) * (ulong)_keys) >> 32);
    }
}
