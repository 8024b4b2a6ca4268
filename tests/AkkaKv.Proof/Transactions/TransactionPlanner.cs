using AkkaKv.Protocol;

namespace AkkaKv.Proof.Transactions;

/// <summary>
/// Draws the commands of the clients whose history <see cref="SerializabilityChecker"/> checks, and turns the replies into steps. The clients share a few
/// strings and lists, of which some are hot. A key is replaced after some appends, so that reads stay short.
/// </summary>
/// <param name="prefix">The beginning of all keys. If it has no hash tag, the keys lie in any slots.</param>
/// <param name="below">Returns a random number from 0 to one less than its argument.</param>
internal sealed class TransactionPlanner(string prefix, Func<int, int> below)
{
    private const int LiveKeys = 8;
    private const int AppendsPerKeyMax = 40;

    /// <summary>All values have this length, so that the length of a string tells how many it has.</summary>
    private const int ValueLength = 8;

    private const string ListSuffix = ":list";

    private readonly List<string> _keys = [];
    private readonly (string Name, int AppendsLeft)[] _live = new (string, int)[LiveKeys];
    private int _lastValue;

    /// <summary>All keys that were ever drawn.</summary>
    public IReadOnlyList<string> Keys => _keys;

    public static string[] ReadOf(string key) => IsList(key) ? ["LRANGE", key, "0", "-1"] : ["GET", key];

    public static bool IsAppend(string[] command) => command[0] is "APPEND" or "RPUSH";

    /// <summary>The steps of a command. Without a reply, only an append has one.</summary>
    public static IEnumerable<TransactionStep> StepsOf(string[] command, RespValue? reply) => command[0] switch
    {
        "APPEND" => [new AppendStep(command[1], command[2], (int?)reply?.Integer / ValueLength)],
        "RPUSH" => [new AppendStep(command[1], command[2], (int?)reply?.Integer)],
        _ when reply is null => [],
        "GET" => [ReadOfString(command[1], reply)],
        "MGET" => command.Skip(1).Select((key, index) => ReadOfString(key, reply[index])),
        _ => [new ReadStep(command[1], [.. reply.Items.Select(item => item.Text)])],
    };

    /// <summary>How the name of a key begins that is drawn after so many further new ones.</summary>
    public string PrefixOfFutureKey(int ahead) => $"{prefix}:{_keys.Count + ahead}";

    /// <summary>An append to one key, or a read of one.</summary>
    public string[] DrawSingleKeyCommand() => DrawCommand(DrawPlace());

    public string[] DrawMultiGet() => ["MGET", .. DrawPlaces(2 + below(3)).Select(place => KeyAt(place - (place % 2)))];

    /// <summary>The commands of a transaction on two to four keys, some of which it uses twice.</summary>
    public string[][] DrawTransaction()
    {
        var places = DrawPlaces(2 + below(3));
        return [.. places.Concat(places.Where(_ => below(4) == 0)).Select(place => below(10) == 0 ? DrawMultiGet() : DrawCommand(place))];
    }

    /// <summary>The commands of a pipeline. A third of the pipelines only read single keys.</summary>
    public string[][] DrawPipeline()
    {
        var onlyReads = below(3) == 0;
        return [.. Enumerable.Range(0, 2 + below(11)).Select(_ =>
            onlyReads ? ReadOf(KeyAt(DrawPlace())) : below(8) == 0 ? DrawMultiGet() : DrawSingleKeyCommand())];
    }

    /// <summary>One or two keys to watch and read before a transaction, which need not use them.</summary>
    public string[] DrawWatchedKeys() => [.. DrawPlaces(1 + below(2)).Select(KeyAt)];

    private static bool IsList(string key) => key.EndsWith(ListSuffix, StringComparison.Ordinal);

    private static ReadStep ReadOfString(string key, RespValue reply) =>
        new(key, reply.IsNull ? [] : [.. reply.Text.Chunk(ValueLength).Select(value => new string(value))]);

    private string[] DrawCommand(int place)
    {
        var key = KeyAt(place);
        if (below(5) < 2)
        {
            return ReadOf(key);
        }

        _live[place].AppendsLeft--;
        return [IsList(key) ? "RPUSH" : "APPEND", key, $"{++_lastValue}".PadLeft(ValueLength, '0')];
    }

    /// <summary>Draws an index of a live key. The first ones are the hot keys.</summary>
    private int DrawPlace() => Math.Min(below(LiveKeys), below(LiveKeys));

    private List<int> DrawPlaces(int count) => [.. Enumerable.Range(0, int.MaxValue).Select(_ => DrawPlace()).Distinct().Take(count)];

    /// <summary>Even places have strings, and odd ones lists.</summary>
    private string KeyAt(int place)
    {
        if (_live[place].AppendsLeft == 0)
        {
            _keys.Add($"{PrefixOfFutureKey(0)}{(place % 2 == 0 ? "" : ListSuffix)}");
            _live[place] = (_keys[^1], 1 + below(AppendsPerKeyMax));
        }

        return _live[place].Name;
    }
}
