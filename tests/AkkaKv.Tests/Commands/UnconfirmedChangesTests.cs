using AkkaKv.Definitions.Table;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Which reads must wait for a majority.</summary>
public sealed class UnconfirmedChangesTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly TestClient _reader;
    private long _confirmed;

    public UnconfirmedChangesTests() => (_node.Engine.Unconfirmed, _reader) = (_node.Engine.CreateUnconfirmedChanges(), _node.Connect());

    public static TheoryData<string> Writes => [.. ServedCommandSamples.All.Select(sample => sample.Row).Distinct()
        .Where(name => CommandTable.Default.FindServed(System.Text.Encoding.ASCII.GetBytes(name))?.Has(CommandFlags.Write) == true)];

    public void Dispose() => _node.Dispose();

    [Theory]
    [MemberData(nameof(Writes))]
    public void Every_key_that_a_command_changes_waits_for_that_whole_command(string name)
    {
        var sample = ServedCommandSamples.All.First(sample => sample.Row == name);
        Run(_node.Client, sample.Preparation);
        var before = Contents();
        Confirm();

        Run(_node.Client, [sample.Request]);

        before.SymmetricExceptWith(Contents());
        Assert.All(before, changed => Assert.Equal(_node.Replication.Offset, Revealed($"EXISTS {changed.Key}")));
    }

    [Theory]
    [InlineData("DEL a", "GET a", true)]
    [InlineData("DEL a", "GET b", false)]
    [InlineData("DEL a", "MGET b c", false)]
    [InlineData("DEL a", "MGET b a", true)]
    [InlineData("DEL a", "SELECT 1;GET a", false)]
    [InlineData("DEL a", "XREAD STREAMS s 0", false)]
    [InlineData("DEL a", "MULTI;GET b;EXEC", false)]
    [InlineData("DEL a", "MULTI;GET a;GET b;EXEC", true)]
    [InlineData("DEL a", "DBSIZE", true)]
    [InlineData("DEL a", "SCAN 0", true)]
    [InlineData("DEL a", "CLUSTERSCAN 0", true)]
    [InlineData("DEL a", "CLUSTER GETKEYSINSLOT 15495 1", true)]
    [InlineData("DEL a", "CLUSTER COUNTKEYSINSLOT 15495", true)]
    [InlineData("DEL a", "CLUSTER SLOT-STATS SLOTSRANGE 15495 15495", true)]
    [InlineData("DEL a", "CLUSTER KEYSLOT a", false)]
    [InlineData("DEL a", "MEMORY USAGE a", true)]
    [InlineData("DEL a", "OBJECT ENCODING a", true)]
    [InlineData("DEL a", "RANDOMKEY", true)]
    [InlineData("FUNCTION FLUSH", "FUNCTION LIST", true)]
    [InlineData("FUNCTION FLUSH", "FUNCTION DUMP", true)]
    [InlineData("DEL a", "SORT_RO list GET *", true)]
    [InlineData("DEL a", "EVAL_RO return(1) 1 b", true)]
    [InlineData("DEL a", "FT.SEARCH b *", true)]
    [InlineData("DEL watched", "GET b;MULTI;GET b;EXEC", true)]
    [InlineData("SETNX a 2;DEL b", "GET a", false)]
    [InlineData("MOVE a 1", "SELECT 1;GET a", true)]
    [InlineData("COPY a c DB 1", "SELECT 1;GET c", true)]
    [InlineData("FLUSHALL", "GET b", true)]
    [InlineData("SWAPDB 0 1", "GET b", true)]
    [InlineData("EVAL redis.call('DEL','a') 0", "GET a", true)]
    [InlineData("EVAL redis.call('DEL','a') 0", "GET b", false)]
    [InlineData("MULTI;DEL a;DEL b;EXEC", "GET a", true)]
    [InlineData("CONFIG SET maxmemory-policy allkeys-lru maxmemory 1;PING", "GET a", true)]
    public void A_read_waits_only_for_what_it_could_reveal(string writes, string reads, bool waits)
    {
        _node.Line("MSET a 1 b 1 watched 1");
        _reader.Line("WATCH watched");
        Confirm();
        Run(_node.Client, writes.Split(';'));

        Assert.Equal(waits, Revealed(reads) > _confirmed);
    }

    [Theory]
    [InlineData("GET a")]
    [InlineData("HGET h f")]
    [InlineData("MULTI;GET a;EXEC")]
    public void A_read_waits_for_the_expiry_that_it_causes_or_finds(string read)
    {
        foreach (var isInBackground in (bool[])[false, true])
        {
            Run(_node.Client, ["SET a 1 PX 10", "HSETEX h PX 10 FIELDS 1 f v"]);
            Confirm();
            _node.NowMs += 1_000;
            if (isInBackground)
            {
                _node.Advance(0);
            }

            Assert.InRange(Revealed(read), _confirmed + 1, long.MaxValue);
        }
    }

    [Theory]
    [InlineData(5_000, false)]
    [InlineData(300_000, true)]
    public void No_change_is_forgotten_before_it_is_confirmed(int keys, bool doAllWait)
    {
        for (var first = 0; first < keys; first += 1_000)
        {
            _node.Do(["MSET", .. Enumerable.Range(first, 1_000).SelectMany(key => (string[])[$"k{key}", "v"])]);
            _node.Engine.Unconfirmed!.Confirm(0);
            _node.Engine.Unconfirmed.Trim();
        }

        Assert.All([0, keys / 2, keys - 1], key => Assert.NotEqual(0, Revealed($"GET k{key}")));
        Assert.Equal(doAllWait, Revealed("GET other") > 0);
        Confirm();
        Assert.Equal(0, Revealed("GET k0"));
    }

    private static void Run(TestClient client, IEnumerable<string> requests)
    {
        foreach (var request in requests)
        {
            client.DoMany(request.Split(' '));
        }
    }

    private void Confirm() => _node.Engine.Unconfirmed!.Confirm(_confirmed = _node.Replication.Offset);

    private long Revealed(string requests)
    {
        _reader.Session.RevealedOffset = 0;
        Run(_reader, requests.Split(';'));
        return _reader.Session.RevealedOffset;
    }

    private HashSet<(string Key, string Value, long Expiry)> Contents() => [.. _reader.Do("KEYS", "*").Items
        .Select(key => (key.Text, Convert.ToHexString(_reader.Do("DUMP", key.Text).Bytes), _reader.Do("PEXPIRETIME", key.Text).Integer))];
}
