namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Generates reads of several streams that mostly succeed, scripts with undeclared keys, and commands that find their own keys.</summary>
/// <param name="seed">The seed of the random generator.</param>
/// <param name="isRedis8">Whether the options of Redis 8 may be used.</param>
internal sealed class CrossShardStepGenerator(int seed, bool isRedis8)
{
    /// <summary>Runs the commands in ARGV, each ended by a semicolon.</summary>
    private const string Script = """
        local replies, call = {}, {}
        for _, word in ipairs(ARGV) do
            if word == ';' then replies[#replies + 1] = redis.pcall(unpack(call)); call = {} else call[#call + 1] = word end
        end
        return replies
        """;

    private readonly Random _random = new(seed);
    private int _lastId;

    public List<CommandOrTransaction> Steps(int count) => [.. Enumerable.Range(0, count).Select(_ => Step())];

    private CommandOrTransaction Step()
    {
        string[][] requests = _random.Next(10) switch
        {
            0 => [["MULTI"], .. Several(() => Words(Command(mayBlock: true))), ["EXEC"]],
            1 => [["MULTI"], .. Several(() => Chance(50) ? Eval() : Words(Command(mayBlock: true))), Eval(), ["EXEC"]],
            2 or 3 => [Eval()],
            _ => [Words(Command(mayBlock: true))],
        };
        return new CommandOrTransaction([.. requests.Select(DifferentialTestCommand.Of)]);
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private string[] Eval()
    {
        string[] declared = [.. Enumerable.Range(0, _random.Next(3)).Select(_ => Key())];
        var calls = Enumerable.Range(0, _random.Next(1, Chance(20) ? 21 : 5)).SelectMany(_ => Words(Command(mayBlock: false) + " ;"));
        return ["EVAL", Script, $"{declared.Length}", .. declared, .. calls];
    }

    private string Command(bool mayBlock) => _random.Next(60) switch
    {
        < 10 => $"XADD {Stream()} {++_lastId} f {_lastId}",
        < 14 => $"XGROUP CREATE {Stream()} g 0 MKSTREAM",
        < 19 => $"XREAD {Options(mayBlock)} {Streams(() => Pick("$", "0", $"{_lastId}", $"{_lastId * 9 / 10}", isRedis8 ? "+" : "$"))}",
        < 27 => $"XREADGROUP GROUP g c{_random.Next(9)} {Options(mayBlock)} {Pick("", "", "NOACK", isRedis8 ? "CLAIM 9000000" : "")} "
            + Streams(() => Chance(85) ? ">" : Pick("0", $"{_lastId * 9 / 10}", Chance(20) ? "$" : ">")),
        < 29 => $"XACK {Stream()} g {_random.Next(_lastId + 1)} {_lastId}",
        < 31 => Pick($"XPENDING {Stream()} g", $"XINFO GROUPS {Stream()}", $"XTRIM {Stream()} MAXLEN 3"),
        < 32 => Pick($"DEL {Stream()}", $"XGROUP DESTROY {Stream()} g", $"RENAME {Key()} {Stream()}", $"MOVE {Key()} 1", $"COPY {Key()} {Key()} DB 2"),
        < 38 => Pick($"RPUSH {Ids()} {_random.Next(8)} {_random.Next(8)}", $"SET {Key()} {_random.Next(99)}", $"HSET {Key()} rank {_random.Next(99)}"),
        < 44 => Chance(30) ? $"SORT {Ids()} {SortOptions()} STORE {Key()}" : $"{Pick("SORT", "SORT_RO")} {Ids()} {SortOptions()}",

        // Each pattern matches one key, because a longer list has no order.
        < 49 => Pick("DBSIZE", $"KEYS {Key()}*", $"SCAN 0 MATCH {Key()}* COUNT 1000"),
        < 50 => Chance(50) ? "DBSIZE" : Pick("FLUSHDB", "FLUSHALL ASYNC"),
        _ => Pick($"INCR {Key()}", $"SETNX {Key()} 7", $"DEL {Key()}", $"MGET {Key()} {Key()}", $"RPUSH {Key()} x", $"RPOPLPUSH {Key()} {Key()}",
            $"RENAME {Key()} {Key()}", $"PEXPIREAT {Key()} 9000000000000", "PUBLISH news 1"),
    };

    private string Options(bool mayBlock) => $"{Pick("", "COUNT 1", "COUNT 3")} {(mayBlock && Chance(25) ? "BLOCK 1" : "")}";

    private string Streams(Func<string> id)
    {
        string[] streams = Several(Stream);
        return $"STREAMS {string.Join(' ', streams)} {string.Join(' ', streams.Select(_ => id()))}";
    }

    private string SortOptions() =>
        $"{Pick("", "BY key*", "BY key*->rank", "BY nosort")} {Pick("", "GET key*", "GET # GET key*->rank")} {Pick("", "DESC")} {Pick("", "LIMIT 1 3")}";

    private string Ids() => $"list{_random.Next(4)}";

    private string Stream() => $"stream{_random.Next(5)}";

    private string Key() => $"key{_random.Next(8)}";

    private T[] Several<T>(Func<T> make) => [.. Enumerable.Range(0, _random.Next(1, 5)).Select(_ => make())];

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];

    private bool Chance(int percent) => _random.Next(100) < percent;
}
