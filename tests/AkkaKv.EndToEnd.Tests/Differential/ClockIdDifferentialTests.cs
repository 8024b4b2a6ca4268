using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Streams with ids taken from the clock. The two servers' clocks differ, so each id in replies and propagated commands is replaced by its ordinal.
/// </summary>
public sealed partial class ClockIdDifferentialTests
{
    private const int CommandsPerSeed = 1000;

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Generated_stream_ids_refer_to_the_same_entries_as_in_Redis(int seed, int respVersion)
    {
        Random random = new(seed);
        DifferentialTestCommand[] requests = [DifferentialTestCommand.Of("HELLO", $"{respVersion}"),
            .. Enumerable.Range(0, CommandsPerSeed).Select(_ => DifferentialTestCommand.Of(Line(random).Split(' ')))];
        using ReferenceRedisServer redis = new();
        using RawConnection connection = redis.Connect();
        using RawConnection control = redis.Connect();
        using ReplicationTap tap = new(redis);
        using EngineUnderTest engine = new();
        List<byte[]> theirs = connection.Execute(requests);
        List<DifferentialTestCommand> theirStream = tap.ReadUntil(control, "~end~");

        StreamIdNormalizer theirIds = new();
        StreamIdNormalizer ourIds = new();
        for (int i = 0; i < requests.Length; i++)
        {
            byte[] actual = engine.Execute(requests[i]);
            if (i > 0)
            {
                string request = requests[i].ToString();
                Assert.Equal($"{request}: {theirIds.Apply(request, Text(theirs[i]))}", $"{request}: {ourIds.Apply(request, Text(actual))}");
            }
        }

        Assert.Equal(XGroupSetIdPropagationFilter.Without(theirStream).Select(theirIds.Apply),
            XGroupSetIdPropagationFilter.Without(engine.Propagated()).Select(ourIds.Apply));
    }

    private static string Line(Random random)
    {
        string key = $"k{random.Next(3)}";
        return random.Next(20) switch
        {
            < 7 => $"XADD {key} * f{random.Next(3)} {random.Next(100)}",
            7 => $"XADD {key} MAXLEN {random.Next(2, 9)} * f v",
            8 => $"XADD {key} NOMKSTREAM MAXLEN = {random.Next(9)} * f v",
            9 => $"XLEN {key}",
            10 => $"XRANGE {key} - +",
            11 => $"XREVRANGE {key} + - COUNT {random.Next(1, 5)}",
            12 => $"XREAD COUNT {random.Next(1, 5)} STREAMS {key} 0",
            13 => $"XGROUP CREATE {key} g {(random.Next(2) == 0 ? "0" : "$")} MKSTREAM",
            < 16 => $"XREADGROUP GROUP g alice COUNT {random.Next(1, 4)} STREAMS {key} >",
            16 => $"XPENDING {key} g",
            17 => $"XTRIM {key} MAXLEN {random.Next(12)}",
            18 => $"TYPE {key}",
            _ => $"XINFO GROUPS {key}",
        };
    }

    private static string Text(byte[] reply)
    {
        int position = 0;
        Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(reply, ref position, out RespValue value));
        return value.ToString();
    }

    /// <summary>A stream id: Unix milliseconds and a sequence number.</summary>
    [GeneratedRegex(@"\d{13}-\d+")]
    private static partial Regex ClockId();

    [GeneratedRegex(@"\bk\d\b")]
    private static partial Regex Key();

    /// <summary>Matches a millisecond timestamp that is not part of a stream id, such as the one in a propagated XCLAIM.</summary>
    [GeneratedRegex(@"\b\d{13}\b(?!-)")]
    private static partial Regex Moment();

    /// <summary>
    /// Replaces one server's stream entry ids with sequence numbers. It counts separately for each key, because two streams may get the same id in the same
    /// millisecond.
    /// </summary>
    private sealed class StreamIdNormalizer
    {
        private readonly Dictionary<(string Key, string Id), int> _numbers = [];
        private readonly Dictionary<string, int> _counts = [];

        public string Apply(DifferentialTestCommand request) => Apply(request.ToString(), request.ToString());

        public string Apply(string request, string text)
        {
            string key = Key().Match(request).Value;
            string numbered = ClockId().Replace(text, match =>
            {
                if (!_numbers.TryGetValue((key, match.Value), out int number))
                {
                    _counts[key] = number = _counts.GetValueOrDefault(key) + 1;
                    _numbers.Add((key, match.Value), number);
                }

                return string.Create(CultureInfo.InvariantCulture, $"#{number}");
            });
            return Moment().Replace(numbered, "moment");
        }
    }
}
